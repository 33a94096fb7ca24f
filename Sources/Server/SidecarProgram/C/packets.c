// Reads and changes the addresses and ports of IPv4 packets. Source: RFC 791, 768 and 9293.
#include "linux.h"
#include "sidecar.h"

enum { IP_CHECKSUM = 10, IP_ADDRESSES = 12, TCP_FLAGS = 13, TCP_CHECKSUM = 16, UDP_CHECKSUM = 6 };
enum { ADDRESSES_SIZE = 8, PORTS_SIZE = 4 };

static size_t header_size(const uint8_t *packet) { return (packet[0] & 15u) * 4; }

uint8_t packet_protocol(const uint8_t *packet) { return packet[9]; }

uint8_t tcp_flags(const uint8_t *packet) {
  return packet_protocol(packet) == PROTOCOL_TCP ? packet[header_size(packet) + TCP_FLAGS] : 0;
}

// Returns false for anything but a whole TCP or UDP packet. Only such a packet may be given to the other functions.
bool read_ends(const uint8_t *packet, size_t size, PacketEnds *ends) {
  if (size < 20 || packet[0] >> 4 != 4 || header_size(packet) < 20) return false;
  bool is_fragment = (packet[6] & 0x3F) || packet[7];
  uint8_t protocol = packet_protocol(packet);
  if (is_fragment || (protocol != PROTOCOL_TCP && protocol != PROTOCOL_UDP)) return false;
  if (size < header_size(packet) + (protocol == PROTOCOL_TCP ? 20 : 8)) return false;
  memcpy(ends, packet + IP_ADDRESSES, ADDRESSES_SIZE);
  memcpy(&ends->source_port, packet + header_size(packet), PORTS_SIZE);
  return true;
}

// Updates a checksum for bytes that have been replaced. Source: RFC 1624, equation 3.
static void update_checksum(uint8_t *checksum, const uint8_t *old_bytes, const uint8_t *new_bytes, size_t size) {
  uint32_t sum = ~(checksum[0] << 8 | checksum[1]) & 0xFFFF;
  for (size_t index = 0; index < size; index += 2) {
    sum += ~(old_bytes[index] << 8 | old_bytes[index + 1]) & 0xFFFF;
    sum += (uint32_t)(new_bytes[index] << 8 | new_bytes[index + 1]);
  }
  while (sum > 0xFFFF) sum = (sum & 0xFFFF) + (sum >> 16);
  // Zero has two forms, and in UDP the first means that there is no checksum.
  sum = sum == 0xFFFF ? 0xFFFF : ~sum;
  checksum[0] = (uint8_t)(sum >> 8);
  checksum[1] = (uint8_t)sum;
}

void translate_packet(uint8_t *packet, const PacketEnds *old_ends, const PacketEnds *new_ends) {
  const uint8_t *old_bytes = (const uint8_t *)old_ends, *new_bytes = (const uint8_t *)new_ends;
  uint8_t *body = packet + header_size(packet);
  bool is_tcp = packet_protocol(packet) == PROTOCOL_TCP;
  uint8_t *checksum = body + (is_tcp ? TCP_CHECKSUM : UDP_CHECKSUM);
  update_checksum(packet + IP_CHECKSUM, old_bytes, new_bytes, ADDRESSES_SIZE);
  if (is_tcp || checksum[0] || checksum[1]) update_checksum(checksum, old_bytes, new_bytes, sizeof(PacketEnds));
  memcpy(packet + IP_ADDRESSES, new_bytes, ADDRESSES_SIZE);
  memcpy(body, new_bytes + ADDRESSES_SIZE, PORTS_SIZE);
}
