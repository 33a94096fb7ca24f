#include "CEmbeddedFiles.h"
#pragma clang diagnostic ignored "-Wc23-extensions"

static const EmbeddedFile labs[] = {
{"000-five-servers.ko.lab.md", (Text){
#embed "../../../labs/000-five-servers.ko.lab.md"
, 0}},
{"000-five-servers.lab.md", (Text){
#embed "../../../labs/000-five-servers.lab.md"
, 0}},
{"001-a-swarm-in-your-laptop.ko.lab.md", (Text){
#embed "../../../labs/001-a-swarm-in-your-laptop.ko.lab.md"
, 0}},
{"001-a-swarm-in-your-laptop.lab.md", (Text){
#embed "../../../labs/001-a-swarm-in-your-laptop.lab.md"
, 0}},
{"002-an-account-service.ko.lab.md", (Text){
#embed "../../../labs/002-an-account-service.ko.lab.md"
, 0}},
{"002-an-account-service.lab.md", (Text){
#embed "../../../labs/002-an-account-service.lab.md"
, 0}},
{"003-virtual-machines.ko.lab.md", (Text){
#embed "../../../labs/003-virtual-machines.ko.lab.md"
, 0}},
{"003-virtual-machines.lab.md", (Text){
#embed "../../../labs/003-virtual-machines.lab.md"
, 0}},
{"004-deploy-a-stack.ko.lab.md", (Text){
#embed "../../../labs/004-deploy-a-stack.ko.lab.md"
, 0}},
{"004-deploy-a-stack.lab.md", (Text){
#embed "../../../labs/004-deploy-a-stack.lab.md"
, 0}},
{"101-losing-a-quorum.lab.md", (Text){
#embed "../../../labs/101-losing-a-quorum.lab.md"
, 0}},
{"102-drain-and-rolling-update.lab.md", (Text){
#embed "../../../labs/102-drain-and-rolling-update.lab.md"
, 0}},
{"103-why-is-it-pending.lab.md", (Text){
#embed "../../../labs/103-why-is-it-pending.lab.md"
, 0}},
{"104-the-routing-mesh.lab.md", (Text){
#embed "../../../labs/104-the-routing-mesh.lab.md"
, 0}},
{"105-secrets-and-configs.lab.md", (Text){
#embed "../../../labs/105-secrets-and-configs.lab.md"
, 0}},
{"106-a-partition-from-both-sides.lab.md", (Text){
#embed "../../../labs/106-a-partition-from-both-sides.lab.md"
, 0}},
{"107-surviving-a-second-loss.lab.md", (Text){
#embed "../../../labs/107-surviving-a-second-loss.lab.md"
, 0}},
{"108-what-an-update-costs.lab.md", (Text){
#embed "../../../labs/108-what-an-update-costs.lab.md"
, 0}},
{"dind.backend.yml", (Text){
#embed "../../../labs/dind.backend.yml"
, 0}},
{"docker-compose.lab.yml", (Text){
#embed "../../../docker-compose.lab.yml"
, 0}},
{0}};

const EmbeddedFile *embedded_labs(void) { return labs; }
