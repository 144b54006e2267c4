using System.Net;
using OrleansMl.Code.Network;
using OrleansMl.Code.Running;
using OrleansMl.Contracts;

namespace OrleansMl.Code.Tests;

public sealed class CodeVariablesTests
{
    private static readonly CodeLaunch Launch = new()
    {
        Task = "train",
        Attempt = 1,
        Slots = ["a/cuda:2", "a/cuda:0", "b/cuda:0", "c/cpu:1"],
        Token = "token",
        Environment = "default",
        Entry = "train.py",
        Parameters = "{}",
        Datasets = new Dictionary<string, string>(),
        Checkpoint = [],
    };

    [Theory]
    [InlineData("a", null, "2,0")]
    [InlineData("b", null, "0")]
    [InlineData("c", null, "")]
    [InlineData("a", "4,5, 7", "7,4")]
    [InlineData("b", "GPU-8f6e,GPU-1c2d", "GPU-8f6e")]
    [InlineData("c", "4,5", "")]
    public void Code_sees_only_the_gpus_of_its_slots_on_its_silo_in_rank_order(
        string silo,
        string? visibleDevices,
        string expected
    ) =>
        Assert.Equal(
            expected,
            string.Join(',', CodeVariables.GetGpus(Launch, silo, visibleDevices))
        );

    [Theory]
    [InlineData("192.0.2.2", "eth1", "=eth1")]
    [InlineData("2001:db8::3", "eth10", "eth10")]
    [InlineData("192.0.2.9", null, null)]
    public void Workers_use_the_interface_that_has_the_address_of_their_silo(
        string address,
        string? gloo,
        string? nccl
    )
    {
        (string, IPAddress)[] interfaces =
        [
            ("docker0", IPAddress.Parse("192.0.2.1")),
            ("eth1", IPAddress.Parse("192.0.2.2")),
            ("eth10", IPAddress.Parse("2001:db8::3")),
        ];
        Dictionary<string, string> variables = [];

        CodeVariables.AddInterfaceVariables(
            variables,
            RankNetwork.OnHost("192.0.2.7", IPAddress.Parse(address), interfaces)
        );

        Assert.Equal(gloo, variables.GetValueOrDefault("GLOO_SOCKET_IFNAME"));
        Assert.Equal(nccl, variables.GetValueOrDefault("NCCL_SOCKET_IFNAME"));
    }

    [Theory]
    [InlineData("a", "4,5", "a/cuda:2")]
    [InlineData("b", "", "b/cuda:0")]
    [InlineData("b", "-1", "b/cuda:0")]
    public void A_slot_whose_gpu_the_silo_cannot_see_is_an_error(
        string silo,
        string visibleDevices,
        string slot
    ) =>
        Assert.Contains(
            $"Slot {slot} needs a GPU that is not listed",
            Assert
                .Throws<UnavailableException>(() =>
                    CodeVariables.GetGpus(Launch, silo, visibleDevices)
                )
                .Message,
            StringComparison.Ordinal
        );
}
