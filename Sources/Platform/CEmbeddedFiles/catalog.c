#include "CEmbeddedFiles.h"
#pragma clang diagnostic ignored "-Wc23-extensions"

static Text catalog = {
#embed "../../Runner/Applications/images.yml"
, 0};

const unsigned char *embedded_image_catalog(void) { return catalog; }
