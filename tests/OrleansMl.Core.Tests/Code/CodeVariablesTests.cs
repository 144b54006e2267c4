using OrleansMl.Contracts;
using OrleansMl.Services.Code;

namespace OrleansMl.Core.Tests.Code;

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
