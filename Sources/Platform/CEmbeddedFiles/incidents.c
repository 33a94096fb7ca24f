#include "CEmbeddedFiles.h"
#pragma clang diagnostic ignored "-Wc23-extensions"

static const EmbeddedFile incidents[] = {
{"changes.yml", (Text){
#embed "../../Teaching/Incidents/Data/changes.yml"
, 0}},
{"frame.yml", (Text){
#embed "../../Teaching/Incidents/Data/frame.yml"
, 0}},
{"recipes.yml", (Text){
#embed "../../Teaching/Incidents/Data/recipes.yml"
, 0}},
{"shop.yml", (Text){
#embed "../../Teaching/Incidents/Data/shop.yml"
, 0}},
{"variants.yml", (Text){
#embed "../../Teaching/Incidents/Data/variants.yml"
, 0}},
{0}};

const EmbeddedFile *embedded_incidents(void) { return incidents; }
