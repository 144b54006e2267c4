using OrleansMl.Updates.Secure;

namespace OrleansMl.Federated.Tests.Secure;

public sealed class SecureRoundTests
{
    [Theory]
    [InlineData(60, 4_000, false)]
    [InlineData(300, 500, false)]
    [InlineData(30, 500, true)]
    public void A_tenth_dropping_out_at_each_step_leaves_exactly_the_survivors_quantized_sum(
        int devices,
        int elements,
        bool active
    )
    {
        using var authority = new Authority();
        using var round = new SecureRound(Group(devices, active), elements, authority);
        round.Run(SecureStep.Keys, devices - devices / 10);
        round.Run(SecureStep.Shares, devices - 2 * (devices / 10));
        round.Run(SecureStep.Update, devices - 3 * (devices / 10));
        if (active)
            round.Run(SecureStep.Consistency, devices - 3 * (devices / 10));
        round.Run(SecureStep.Unmask, devices - (active ? 3 : 4) * (devices / 10));

        var sum = round.Sum();
        sum.Unmask(round.Server.Unmask());

        Assert.Equal(devices - 3 * (devices / 10), round.Updates.Count);
        Assert.Equal(round.Fleet.Expected(round.Updates.Keys), round.Fleet.Read(sum));
    }

    [Fact]
    public void A_ring_of_64_bits_takes_weights_that_32_can_not()
    {
        var group = Group(4);
        using var fleet = new SecureFleet(group, 70_000) { Quantizer = new(64, 1 << 24, 1) };
        using var round = new SecureRound(fleet);
        foreach (var step in new[] { SecureStep.Keys, SecureStep.Shares, SecureStep.Update })
            round.Run(step, 4);
        round.Run(SecureStep.Unmask, 4);
        var sum = round.Sum();
        sum.Unmask(round.Server.Unmask());

        var expected = fleet.Devices.Sum(device =>
            SecureFleet.WeightOf(device)
            * (long)Math.Round(Math.Clamp(fleet.UpdateOf(device)[69_999], -1.0, 1.0) * (1 << 23))
        );
        Assert.Equal(expected, fleet.Read(sum)[69_999]);
    }

    [Fact]
    public void The_protocol_overhead_of_a_large_update_is_below_five_percent()
    {
        using var round = new SecureRound(Group(100), 10);
        var sent = round.Fleet.Devices.ToDictionary(device => device, _ => 0L);
        foreach (
            var step in new[]
            {
                SecureStep.Keys,
                SecureStep.Shares,
                SecureStep.Update,
                SecureStep.Unmask,
            }
        )
            round.Run(step, 100, (device, message) =>
            {
                sent[device] += step is SecureStep.Update ? 4 : message.Length;
                return message;
            });
        // 100,000 parameters of 4 bytes.
        Assert.InRange(sent.Values.Max(), 1, 400_000 / 20);
    }

    [Fact]
    public void Noise_of_all_devices_adds_up_in_the_sum()
    {
        using var round = new SecureRound(Group(25), 20_000);
        round.Run(SecureStep.Keys, 25);
        round.Run(SecureStep.Shares, 25);
        var masked = round.Fleet.Devices.ToDictionary(
            device => device,
            device =>
                round
                    .Fleet[device]
                    .Mask(
                        round.Server.AnswerFor(device, SecureStep.Update)!,
                        round.Fleet.UpdateOf(device),
                        SecureFleet.WeightOf(device),
                        round.Fleet.Quantizer,
                        noise: 40
                    )
        );
        foreach (var device in masked.Keys)
            round.Server.Apply(SecureStep.Update, device, ReadOnlyMemory<byte>.Empty);
        round.Server.Close(SecureStep.Update);
        round.Run(SecureStep.Unmask, 25);
        var sum = round.Fleet.Sum(masked.Values);
        sum.Unmask(round.Server.Unmask());

        // √25 · 40 = 200, to six deviations of the estimate; the weights' sum has none.
        var noise = round
            .Fleet.Read(sum)
            .Zip(round.Fleet.Expected(masked.Keys), (ours, exact) => (double)(ours - exact))
            .ToArray();
        Assert.Equal(0, noise[^1]);
        Assert.InRange(Math.Sqrt(noise[..^1].Average(n => n * n)), 194, 206);
    }

    [Fact]
    public void Two_updates_never_use_the_same_masks()
    {
        using var round = new SecureRound(Group(5), 10);
        round.Run(SecureStep.Keys, 5);
        round.Run(SecureStep.Shares, 5);
        var device = round.Fleet.Devices[0];
        var answer = round.Server.AnswerFor(device, SecureStep.Update)!;
        var first = round.Fleet.Masked(device, answer);

        Assert.Equal(first, round.Fleet.Masked(device, answer));
        using var restored = round.Fleet.Restored(device);
        Assert.Throws<SecureFailedException>(() =>
            restored.Mask(answer, new float[10], 1, round.Fleet.Quantizer)
        );
    }

    [Fact]
    public void A_masked_update_says_nothing_about_its_values()
    {
        using var round = new SecureRound(Group(4), 20_000);
        round.Run(SecureStep.Keys, 4);
        round.Run(SecureStep.Shares, 4);
        round.Run(SecureStep.Update, 4);
        // Random bytes: each of 256 values about 312 times in 80,004. Chi-squared with 255 degrees of freedom passes 400 once in 10^8.
        foreach (var update in round.Updates.Values)
        {
            var counts = new int[256];
            foreach (var value in update)
                counts[value]++;
            var mean = update.Length / 256.0;
            Assert.InRange(counts.Sum(count => (count - mean) * (count - mean) / mean), 150, 400);
        }
    }

    [Fact]
    public void With_fewer_updates_than_the_threshold_no_share_is_requested()
    {
        using var round = new SecureRound(Group(100), 10);
        round.Run(SecureStep.Keys, 100);
        round.Run(SecureStep.Shares, 100);
        var closed = round.Run(SecureStep.Update, 66);

        Assert.Contains("66 devices remain", closed.Failure, StringComparison.Ordinal);
        Assert.Null(round.Server.Open);
        Assert.Throws<SecureFailedException>(() =>
            round.Server.AnswerFor(round.Updates.Keys.First(), SecureStep.Unmask)
        );
        Assert.Throws<SecureFailedException>(round.Server.Unmask);
    }

    [Fact]
    public void A_device_that_missed_a_step_takes_no_further_part()
    {
        using var round = new SecureRound(Group(10), 10);
        round.Run(SecureStep.Keys, 9);
        var missing = round.Fleet.Devices[^1];

        Assert.Equal(
            StepOutcome.Closed,
            round.Server.Apply(SecureStep.Keys, missing, round.Fleet[missing].Keys())
        );
        Assert.Equal(
            StepOutcome.NotMember,
            round.Server.Judge(SecureStep.Shares, missing, default)
        );
        Assert.Throws<SecureFailedException>(() =>
            round.Server.AnswerFor(missing, SecureStep.Shares)
        );
    }

    [Fact]
    public void A_repeated_message_counts_once_and_another_is_rejected()
    {
        using var round = new SecureRound(Group(10), 10);
        var (device, other) = (round.Fleet.Devices[0], round.Fleet.Devices[1]);
        var keys = round.Fleet[device].Keys();

        Assert.Equal(StepOutcome.Accepted, round.Server.Apply(SecureStep.Keys, device, keys));
        Assert.Equal(StepOutcome.Repeated, round.Server.Apply(SecureStep.Keys, device, keys));
        Assert.Equal(
            StepOutcome.OtherContent,
            round.Server.Apply(SecureStep.Keys, device, round.Fleet[other].Keys())
        );
        Assert.Equal(
            StepOutcome.TooEarly,
            round.Server.Apply(SecureStep.Shares, device, ReadOnlyMemory<byte>.Empty)
        );
    }

    [Fact]
    public void A_step_is_complete_when_nobody_is_missing()
    {
        using var round = new SecureRound(Group(10), 10);
        Assert.False(round.Server.IsComplete(SecureStep.Keys));
        foreach (var device in round.Fleet.Devices)
            round.Server.Apply(SecureStep.Keys, device, round.Fleet[device].Keys());
        Assert.True(round.Server.IsComplete(SecureStep.Keys));
        Assert.False(round.Server.IsComplete(SecureStep.Shares));
    }

    [Fact]
    public void A_key_that_forces_a_known_shared_secret_is_rejected()
    {
        using var round = new SecureRound(Group(10), 10);
        var device = round.Fleet.Devices[0];
        var message = round.Fleet[device].Keys();
        message.AsSpan(message.Length - 96, 32).Clear();

        var error = Assert.Throws<InvalidDataException>(() =>
            round.Server.Apply(SecureStep.Keys, device, message)
        );
        Assert.Contains("low order", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(2, true)]
    [InlineData(10, false)]
    public void A_few_false_shares_are_tolerated_and_many_are_detected(int liars, bool recovers)
    {
        using var round = new SecureRound(Group(12), 10);
        foreach (var step in new[] { SecureStep.Keys, SecureStep.Shares, SecureStep.Update })
            round.Run(step, 12);
        round.Run(SecureStep.Unmask, 12, (device, message) =>
        {
            if (round.Fleet.Devices.Take(liars).Contains(device))
                message[^1] ^= 1;
            return message;
        });

        var sum = round.Sum();
        if (recovers)
        {
            sum.Unmask(round.Server.Unmask());
            Assert.Equal(round.Fleet.Expected(round.Updates.Keys), round.Fleet.Read(sum));
        }
        else
            Assert.Throws<SecureFailedException>(round.Server.Unmask);
    }

    private static SecureGroup Group(int size, bool active = false) =>
        new()
        {
            Name = "phones/3/0",
            Size = size,
            Active = active,
        };
}
