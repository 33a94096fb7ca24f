// The program of a real container's network sidecar. It holds the container's network devices, and relays their packets
// as the lab tells it. It makes no decisions (ADR 45).
//
// It uses no C library, so that one small file runs on any Linux engine.
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

// The frames on standard input and output. `SidecarFrame.swift` describes their payloads.
enum FrameKind {
  FRAME_PACKET,
  FRAME_DNS_MESSAGE,
  FRAME_CONFIGURE,
  FRAME_READ_FILE,
  FRAME_WRITE_FILE,
  FRAME_TRANSLATED_PACKET,
  FRAME_GRANT,
  FRAME_WITHDRAW,
  FRAME_EXPIRED_GRANTS,
  FRAME_COUNTERS,
  FRAME_SIGNAL_PROCESSES,
};

enum { MAX_PACKET_SIZE = 65535, MAX_DEVICES = 64, SOCKET_NAME_SIZE = 16 };
// The most packets that are taken from one file before the others have their turn.
enum { PACKETS_PER_TURN = 16 };

// The addresses and ports of a packet, in network byte order.
typedef struct __attribute__((packed)) {
  uint32_t source, destination;
  uint16_t source_port, destination_port;
} PacketEnds;

typedef struct {
  uint64_t received_packets, received_bytes, sent_packets, sent_bytes;
} Counters;

typedef struct {
  uint32_t address;
  int file;
  char name[16];
  Counters counters;
} Device;

// frames.c
void write_frame(enum FrameKind kind, const void *payload, size_t size);
bool read_frames(void (*handle)(enum FrameKind kind, uint8_t *payload, size_t size));

// devices.c
extern Device devices[MAX_DEVICES];
extern size_t device_count;
long configure_devices(const uint8_t *subnets, size_t count, bool has_default_route);
long read_packet(Device *device, uint8_t *packet);
void deliver_packet(const uint8_t *packet, size_t size);
void report_counters(void);

// packets.c
enum { PROTOCOL_TCP = 6, PROTOCOL_UDP = 17, TCP_FIN = 1, TCP_SYN = 2, TCP_RST = 4, TCP_ACK = 16 };
uint8_t packet_protocol(const uint8_t *packet);
uint8_t tcp_flags(const uint8_t *packet);
bool read_ends(const uint8_t *packet, size_t size, PacketEnds *ends);
void translate_packet(uint8_t *packet, const PacketEnds *old_ends, const PacketEnds *new_ends);

// grants.c
extern int peer_socket;
void open_peer_socket(const char *name);
void remove_peer_socket(void);
void receive_from_peers(void);
void add_grant(const uint8_t *payload);
bool try_send_to_peer(uint8_t *packet, size_t size);
void expire_grants(bool all);

// processes.c
void signal_descendants_of_init(int signal);
