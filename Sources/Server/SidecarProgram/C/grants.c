// Sends the packets of healthy flows straight to the sidecar at their other end.
//
// The lab grants this to one direction of one flow. The grants are a cache: a packet without one goes to the lab. The
// sidecars' sockets are in a volume of their lab that no other container mounts.
#include "linux.h"
#include "sidecar.h"

typedef struct __attribute__((packed)) {
  // The lab's number for this direction of the flow. It is 0 in a free place.
  uint64_t number;
  uint8_t protocol;
  PacketEnds ends, translated_ends;
  char peer[SOCKET_NAME_SIZE];
} Grant;

typedef struct {
  Grant grant;
  // The FIN and RST flags that have passed.
  uint8_t closing_flags;
  uint8_t idle_ticks;
} Entry;

// A grant lies in one of the `PLACES` entries from its hash on.
enum { HASH_BITS = 12, PLACES = 8, ENTRY_COUNT = (1 << HASH_BITS) + PLACES };
enum { IDLE_TICKS = 20, IDLE_TICKS_AFTER_CLOSING = 2 };
// A peer that reads nothing for this many waits loses the packet.
enum { SEND_WAITS = 100, SEND_WAIT_MICROSECONDS = 2000 };

int peer_socket = -1;
static struct sockaddr_un own_address;
static Entry entries[ENTRY_COUNT];
static size_t grant_count;

static struct __attribute__((packed)) {
  uint64_t number;
  uint8_t closing_flags;
} expired[ENTRY_COUNT];
static size_t expired_count;

static struct sockaddr_un socket_address(const char *name) {
  struct sockaddr_un address = {.family = AF_UNIX, .path = "/peers/"};
  memcpy(address.path + sizeof "/peers/" - 1, name, SOCKET_NAME_SIZE);
  return address;
}

// Leaves `peer_socket` negative if the sidecar lacks the volume.
void open_peer_socket(const char *name) {
  own_address = socket_address(name);
  long file = CALL(SYS_SOCKET, AF_UNIX, SOCK_DGRAM);
  struct duration wait = {0, SEND_WAIT_MICROSECONDS};
  CALL(SYS_SETSOCKOPT, file, SOL_SOCKET, SO_SNDTIMEO, &wait, sizeof wait);
  if (CALL(SYS_BIND, file, &own_address, sizeof own_address) == 0) peer_socket = (int)file;
}

void remove_peer_socket(void) {
  if (peer_socket >= 0) CALL(SYS_UNLINKAT, AT_FDCWD, own_address.path);
}

// Gives the container the packets that other sidecars have sent.
void receive_from_peers(void) {
  static uint8_t packet[MAX_PACKET_SIZE];
  for (int count = 0; count < PACKETS_PER_TURN; count++) {
    long size = CALL(SYS_RECVFROM, peer_socket, packet, sizeof packet, MSG_DONTWAIT);
    if (size <= 0) return;
    deliver_packet(packet, (size_t)size);
  }
}

static void send_to_peer(const char *name, const uint8_t *packet, size_t size) {
  struct sockaddr_un peer = socket_address(name);
  long result = CALL(SYS_SENDTO, peer_socket, packet, size, MSG_DONTWAIT, &peer, sizeof peer);
  for (int wait = 0; wait < SEND_WAITS && result == -EAGAIN; wait++) {
    // The peer may itself be waiting to send to this sidecar, so make room for that first.
    receive_from_peers();
    result = CALL(SYS_SENDTO, peer_socket, packet, size, 0, &peer, sizeof peer);
  }
}

static Entry *first_place(const PacketEnds *ends) {
  uint32_t key = ends->destination ^ ((uint32_t)ends->source_port << 16 | ends->destination_port);
  return &entries[key * 2654435761u >> (32 - HASH_BITS)];
}

static Entry *find_entry(uint8_t protocol, const PacketEnds *ends) {
  Entry *first = first_place(ends);
  for (Entry *entry = first; entry < first + PLACES; entry++) {
    const PacketEnds *own = &entry->grant.ends;
    bool has_addresses = own->source == ends->source && own->destination == ends->destination;
    bool has_ports = own->source_port == ends->source_port && own->destination_port == ends->destination_port;
    if (entry->grant.number && entry->grant.protocol == protocol && has_addresses && has_ports) return entry;
  }
  return NULL;
}

static void report_expired_grants(void) {
  if (expired_count > 0) write_frame(FRAME_EXPIRED_GRANTS, expired, expired_count * sizeof *expired);
  expired_count = 0;
}

static void expire(Entry *entry) {
  if (expired_count == ENTRY_COUNT) report_expired_grants();
  expired[expired_count].number = entry->grant.number;
  expired[expired_count++].closing_flags = entry->closing_flags;
  entry->grant.number = 0;
  grant_count--;
}

void add_grant(const uint8_t *payload) {
  const Grant *grant = (const Grant *)payload;
  Entry *place = find_entry(grant->protocol, &grant->ends);
  if (!place) {
    // Take a free place, or else the one that is needed least.
    Entry *first = place = first_place(&grant->ends);
    for (Entry *entry = first; entry < first + PLACES && place->grant.number; entry++) {
      if (!entry->grant.number || entry->closing_flags || entry->idle_ticks > place->idle_ticks) place = entry;
    }
  }
  if (place->grant.number) expire(place);
  *place = (Entry){.grant = *grant};
  grant_count++;
}

// Returns false if the packet must go to the lab.
bool try_send_to_peer(uint8_t *packet, size_t size) {
  PacketEnds ends;
  if (!read_ends(packet, size, &ends)) return false;
  Entry *entry = find_entry(packet_protocol(packet), &ends);
  if (!entry) return false;
  uint8_t flags = tcp_flags(packet);
  // A new connection may use the ports of an old one, and the lab chooses its task.
  if ((flags & (TCP_SYN | TCP_ACK)) == TCP_SYN) return false;
  entry->closing_flags |= flags & (TCP_FIN | TCP_RST);
  entry->idle_ticks = 0;
  translate_packet(packet, &ends, &entry->grant.translated_ends);
  send_to_peer(entry->grant.peer, packet, size);
  return true;
}

// Ends the grants of the flows that are idle, or all grants. Idleness is counted in calls.
void expire_grants(bool all) {
  for (Entry *entry = entries; entry < entries + ENTRY_COUNT && grant_count > 0; entry++) {
    if (!entry->grant.number) continue;
    if (all || ++entry->idle_ticks >= (entry->closing_flags ? IDLE_TICKS_AFTER_CLOSING : IDLE_TICKS)) expire(entry);
  }
  report_expired_grants();
}
