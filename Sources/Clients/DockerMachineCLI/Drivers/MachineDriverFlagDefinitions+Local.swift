// Flags of the drivers for local hypervisors and existing hosts.
//
// Each line defines a flag: its type, name, optional default, optional environment variable, and help text.
// Source: docker/machine v0.16.2 `drivers/*` (`GetCreateFlags`).

extension MachineDriverFlagDefinitions {
  static let virtualbox = """
    int virtualbox-memory=1024 $VIRTUALBOX_MEMORY_SIZE Size of memory for host in MB
    int virtualbox-cpu-count=1 $VIRTUALBOX_CPU_COUNT number of CPUs for the machine (-1 to use the number of CPUs available)
    int virtualbox-disk-size=20000 $VIRTUALBOX_DISK_SIZE Size of disk for host in MB
    text virtualbox-boot2docker-url $VIRTUALBOX_BOOT2DOCKER_URL The URL of the boot2docker image. Defaults to the latest available version
    text virtualbox-import-boot2docker-vm $VIRTUALBOX_BOOT2DOCKER_IMPORT_VM The name of a Boot2Docker VM to import
    bool virtualbox-host-dns-resolver $VIRTUALBOX_HOST_DNS_RESOLVER Use the host DNS resolver
    text virtualbox-nat-nictype=82540EM $VIRTUALBOX_NAT_NICTYPE Specify the Network Adapter Type
    text virtualbox-hostonly-cidr=192.168.99.1/24 $VIRTUALBOX_HOSTONLY_CIDR Specify the Host Only CIDR
    text virtualbox-hostonly-nictype=82540EM $VIRTUALBOX_HOSTONLY_NIC_TYPE Specify the Host Only Network Adapter Type
    text virtualbox-hostonly-nicpromisc=deny $VIRTUALBOX_HOSTONLY_NIC_PROMISC Specify the Host Only Network Adapter Promiscuous Mode
    text virtualbox-ui-type=headless $VIRTUALBOX_UI_TYPE Specify the UI Type: (gui|sdl|headless|separate)
    bool virtualbox-hostonly-no-dhcp $VIRTUALBOX_HOSTONLY_NO_DHCP Disable the Host Only DHCP Server
    bool virtualbox-no-share $VIRTUALBOX_NO_SHARE Disable the mount of your home directory
    bool virtualbox-no-dns-proxy $VIRTUALBOX_NO_DNS_PROXY Disable proxying all DNS requests to the host
    bool virtualbox-no-vtx-check $VIRTUALBOX_NO_VTX_CHECK Disable checking for the availability of hardware virtualization before the vm is started
    text virtualbox-share-folder $VIRTUALBOX_SHARE_FOLDER Mount the specified directory instead of the default home location. Format: dir:name
    """

  static let hyperv = """
    text hyperv-boot2docker-url $HYPERV_BOOT2DOCKER_URL URL of the boot2docker ISO. Defaults to the latest available version.
    text hyperv-virtual-switch $HYPERV_VIRTUAL_SWITCH Virtual switch name. Defaults to first found.
    int hyperv-disk-size=20000 $HYPERV_DISK_SIZE Maximum size of dynamically expanding disk in MB.
    int hyperv-memory=1024 $HYPERV_MEMORY Memory size for host in MB.
    int hyperv-cpu-count=1 $HYPERV_CPU_COUNT number of CPUs for the machine
    text hyperv-static-macaddress $HYPERV_STATIC_MACADDRESS Hyper-V network adapter's static MAC address.
    int hyperv-vlan-id=0 $HYPERV_VLAN_ID Hyper-V network adapter's VLAN ID if any
    bool hyperv-disable-dynamic-memory $HYPERV_DISABLE_DYNAMIC_MEMORY Disable dynamic memory management setting
    """

  static let generic = """
    int generic-engine-port=2376 $GENERIC_ENGINE_PORT Docker engine port
    text generic-ip-address $GENERIC_IP_ADDRESS IP Address of machine
    text generic-ssh-user=root $GENERIC_SSH_USER SSH user
    text generic-ssh-key $GENERIC_SSH_KEY SSH private key path (if not provided, default SSH key will be used)
    int generic-ssh-port=22 $GENERIC_SSH_PORT SSH port
    """

  static let none = """
    text url URL of host when no driver is selected
    """

  static let vmwarefusion = """
    text vmwarefusion-boot2docker-url $FUSION_BOOT2DOCKER_URL Fusion URL for boot2docker image
    text vmwarefusion-configdrive-url $FUSION_CONFIGDRIVE_URL Fusion URL for cloud-init configdrive
    int vmwarefusion-cpu-count=1 $FUSION_CPU_COUNT number of CPUs for the machine (-1 to use the number of CPUs available)
    int vmwarefusion-memory-size=1024 $FUSION_MEMORY_SIZE Fusion size of memory for host VM (in MB)
    int vmwarefusion-disk-size=20000 $FUSION_DISK_SIZE Fusion size of disk for host VM (in MB)
    text vmwarefusion-ssh-user=docker $FUSION_SSH_USER SSH user
    text vmwarefusion-ssh-password=tcuser $FUSION_SSH_PASSWORD SSH password
    bool vmwarefusion-no-share $FUSION_NO_SHARE Disable the mount of your home directory
    """

  static let vmwarevsphere = """
    int vmwarevsphere-cpu-count=2 $VSPHERE_CPU_COUNT vSphere CPU number for docker VM
    int vmwarevsphere-memory-size=2048 $VSPHERE_MEMORY_SIZE vSphere size of memory for docker VM (in MB)
    int vmwarevsphere-disk-size=20480 $VSPHERE_DISK_SIZE vSphere size of disk for docker VM (in MB)
    text vmwarevsphere-boot2docker-url $VSPHERE_BOOT2DOCKER_URL vSphere URL for boot2docker image
    text vmwarevsphere-vcenter $VSPHERE_VCENTER vSphere IP/hostname for vCenter
    int vmwarevsphere-vcenter-port=443 $VSPHERE_VCENTER_PORT vSphere Port for vCenter
    text vmwarevsphere-username $VSPHERE_USERNAME vSphere username
    text vmwarevsphere-password $VSPHERE_PASSWORD vSphere password
    list vmwarevsphere-network $VSPHERE_NETWORK vSphere network where the docker VM will be attached
    text vmwarevsphere-datastore $VSPHERE_DATASTORE vSphere datastore for docker VM
    text vmwarevsphere-datacenter $VSPHERE_DATACENTER vSphere datacenter for docker VM
    text vmwarevsphere-folder $VSPHERE_FOLDER vSphere folder for the docker VM. This folder must already exist in the datacenter.
    text vmwarevsphere-pool $VSPHERE_POOL vSphere resource pool for docker VM
    text vmwarevsphere-hostsystem $VSPHERE_HOSTSYSTEM vSphere compute resource where the docker VM will be instantiated. This can be omitted if using a cluster with DRS.
    list vmwarevsphere-cfgparam $VSPHERE_CFGPARAM vSphere vm configuration parameters (used for guestinfo)
    text vmwarevsphere-cloudinit $VSPHERE_CLOUDINIT vSphere cloud-init file or url to set in the guestinfo
    """
}
