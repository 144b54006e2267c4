using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Tests.Jobs;
using OrleansMl.Federated.Updates;
using OrleansMl.Updates.Secure;

namespace OrleansMl.Federated.Tests.Updates;

/// <summary>The devices of one secure round of a <see cref="JobWorld"/>, who go from step to step together.</summary>
internal sealed class MaskingFleet : IDisposable
{
    private readonly JobWorld _world;
    private readonly RoundPlan _round;
    private readonly List<MaskingDevice> _devices;

    public MaskingFleet(
        JobWorld world,
        RoundPlan round,
        int devices,
        Func<long, IDeviceIdentity>? identity = null
    )
    {
        (_world, _round) = (world, round);
        // From outside, so that a device that waits doesn't stop the silos' clock.
        var steps = new SecureSteps(world.Cluster.Grains, new RoundForms(world.Cluster.Grains));
        var elements = round.Plan.Model.Tensors.Sum(tensor =>
            tensor.Shape.Aggregate(1, (all, size) => all * (int)size)
        );
        _devices =
        [
            .. Enumerable
                .Range(1, devices)
                .Select(number => new MaskingDevice(
                    () => steps,
                    () =>
                        world
                            .Cluster.Inner.Silos[0]
                            .ServiceProvider.GetRequiredService<IUpdateIntake>(),
                    round,
                    number,
                    [
                        .. Enumerable
                            .Range(0, elements)
                            .Select(i => JobWorld.Change(number, round.Round, i)),
                    ],
                    identity?.Invoke(number)
                )),
        ];
    }

    public IReadOnlyList<SecureStep> Steps =>
        SecureGroup.Of(_round.Plan.Secure!, "", size: 0).Steps;

    public IReadOnlyList<MaskingDevice> Devices => _devices;

    /// <summary>The leaf that leads them.</summary>
    public IRoundLeafGrain Leaf =>
        _world.Cluster.Grains.GetGrain<IRoundLeafGrain>(
            RoundLeaves.Key(_round.Job, _round.Round, 0)
        );

    /// <summary>Drops devices permanently.</summary>
    public void Vanish(int count) => _devices.RemoveRange(_devices.Count - count, count);

    /// <summary>Runs a step on all remaining devices. The clock advances while they prepare, and is frozen while they send.</summary>
    public async Task SendAsync(SecureStep step)
    {
        await PrepareAsync(step);
        var answers = await Task.WhenAll(_devices.Select(device => device.SendAsync(step)));
        Assert.All(answers, answer => Assert.True(
                // Enough shares end the last step; the others' come too late and aren't missed.
                answer.Accepted
                    || (step is SecureStep.Unmask && answer.Refusal == UpdateRefusals.RoundClosed),
                $"{step}: {answer.Error}"
            ));
    }

    /// <summary>Lets the clock run until all that are left have what they need for a step.</summary>
    /// <exception cref="ConflictException">The round failed.</exception>
    public Task PrepareAsync(SecureStep step) => _world.DriveAsync(PrepareAllAsync(step));

    public async Task SendAllAsync()
    {
        foreach (var step in Steps)
            await SendAsync(step);
    }

    public void Dispose()
    {
        foreach (var device in _devices)
            device.Dispose();
    }

    private async Task<bool> PrepareAllAsync(SecureStep step)
    {
        await Task.WhenAll(_devices.Select(device => device.PrepareAsync(step)));
        return true;
    }
}
