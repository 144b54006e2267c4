using Microsoft.Extensions.Options;
using OrleansMl.Core.Serving.Traffic;
using OrleansMl.Federated.Core.Devices;
using OrleansMl.Federated.Core.Selection;
using OrleansMl.Federated.Selection;
using OrleansMl.Grains.Tests.Operations;

namespace OrleansMl.Federated.Tests.Evaluations;

public sealed class HeldOutDevicesTests
{
    private const string OnDevices = "source: devices, target_min: 0, target_max: 10";
    private const string Rule = "rmse < champion.rmse";

    [Fact]
    public async Task The_same_devices_evaluate_every_job_of_a_model_and_train_in_none()
    {
        await using var job = await BiasJob.CreateAsync();
        var fleet = await EnrolAsync(job, devices: 100);
        await job.SetChampionAsync(1);
        List<HashSet<long>> rounds = [];
        foreach (var month in (string[])["may", "june"])
        {
            await job.SubmitAsync(OnDevices, Rule, rounds: 1, name: month);
            rounds.Add(await FindEligibleAsync(job, month, fleet));
            await job.TrainAsync(bias: 4 + rounds.Count, month);
            rounds.Add(await FindEligibleAsync(job, month, fleet));

            var ended = await job.EvaluateAsync(target: 7, month);
            Assert.True(ended.Promotion!.Promoted, ended.Promotion.Reason);
            Assert.Contains(ended.Notes!, note =>
                note.Contains("did not train", StringComparison.Ordinal)
            );
            await job.AddPackageAsync(ended.Version!.Value.Version);
        }

        Assert.InRange(rounds[1].Count, HoldOut.MinDevices, 30);
        Assert.Equal(fleet.Except(rounds[1]).Order(), rounds[0].Order());
        Assert.Equal(rounds[..2], rounds[2..]);
    }

    [Fact]
    public async Task A_fleet_that_shrinks_gets_its_held_out_devices_back_and_says_so()
    {
        await using var job = await BiasJob.CreateAsync();
        var fleet = await EnrolAsync(job, devices: 100);
        await job.SubmitAsync(OnDevices, Rule);
        await job.FindRoundAsync();

        foreach (var device in fleet[12..])
            await job.World.Devices.ForgetAsync(device, GrainCluster.Cancel);
        await job.TrainAsync(bias: 8);

        Assert.Equal(12, (await FindEligibleAsync(job, BiasJob.Name, fleet[..12])).Count);
        var evaluated = await job.EvaluateAsync(target: 8);
        Assert.Contains(evaluated.Notes!, note =>
            note.Contains("also train", StringComparison.Ordinal)
        );
    }

    [Theory]
    [InlineData("", false)]
    [InlineData(", held_out: 0", true)]
    public async Task A_small_gain_on_the_devices_that_train_counts_only_if_the_model_is_for_them(
        string keys,
        bool isPromoted
    )
    {
        await using var job = await BiasJob.CreateAsync();
        await EnrolAsync(job, devices: 12);
        await job.SetChampionAsync(1);
        await job.SubmitAsync(OnDevices, Rule, rounds: 1, name: "may");
        await job.PlayAsync(bias: 5, target: 5, name: "may");
        await job.AddPackageAsync(version: 2);

        await job.SubmitAsync(OnDevices + keys, Rule, rounds: 1, name: "june");
        var ended = await job.PlayAsync(bias: 5.2f, target: 8, name: "june");

        Assert.Equal(3, ended.LastRound!.Result!.Compared!.Metrics["rmse"], precision: 2);
        Assert.Equal(isPromoted, ended.Evaluation!.Metrics["rmse_gain"] > 0);
        Assert.Equal(isPromoted, ended.Promotion!.Promoted);
    }

    private static async Task<List<long>> EnrolAsync(BiasJob job, int devices)
    {
        var rows = await job.World.Devices.RegisterManyAsync(
            [
                .. Enumerable
                    .Range(0, devices)
                    .Select(i =>
                        (ReadOnlyMemory<byte>)new Guid(i, 0, 0, new byte[8]).ToByteArray()
                    ),
            ],
            new Dictionary<string, string>(),
            GrainCluster.Cancel
        );
        return [.. rows.Select(row => row.Number)];
    }

    private static async Task<HashSet<long>> FindEligibleAsync(
        BiasJob job,
        string name,
        List<long> fleet
    )
    {
        var round = await job.FindRoundAsync(name);
        var selector = new DeviceSelector(
            TimeProvider.System,
            new TrafficRandom(1),
            Options.Create(new DeviceOptions())
        );
        selector.Apply(
            new()
            {
                Revision = 1,
                Offers =
                [
                    new()
                    {
                        Offer = new() { Round = round },
                        Share = 1,
                    },
                ],
            }
        );
        return
        [
            .. fleet.Where(device =>
                selector.IsEligible(
                    round,
                    new(
                        new DeviceClaims(device, 0, DateTimeOffset.MaxValue),
                        name,
                        DeviceCapabilities.TakesTurns
                    )
                )
            ),
        ];
    }
}
