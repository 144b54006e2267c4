using System.Numerics;
using OrleansMl.Updates.Secure;

namespace OrleansMl.Federated.Tests.Secure;

/// <summary>
/// Five devices, each of which vanishes before one of the four steps or never: all 5^5 patterns. The server is rebuilt from its messages, in
/// another order, before every step.
/// </summary>
public sealed class DropOutPatternTests : IDisposable
{
    private static readonly SecureStep[] Steps =
    [
        SecureStep.Keys,
        SecureStep.Shares,
        SecureStep.Update,
        SecureStep.Unmask,
    ];

    // By the number of devices with keys: updates that must come (all but a third), and shares that a secret needs (half of the others).
    private static readonly int[] Updates = [99, 99, 99, 3, 3, 4];
    private static readonly int[] Threshold = [0, 0, 0, 2, 2, 3];

    private readonly SecureFleet _fleet = new(
        new SecureGroup { Name = "phones/3/0", Size = 5 },
        elements: 40
    );
    private readonly Dictionary<long, byte[]> _masked = [];
    private int _patterns;
    private int _sums;

    [Fact]
    public void Every_pattern_of_drop_outs_gives_the_survivors_sum_or_nothing()
    {
        Explore([], [], 0, [.. _fleet.Devices]);
        Assert.Equal(3_125, _patterns);
        // Counted by hand from the two tables: 10 with three keys, 65 with four, 16 with all.
        Assert.Equal(91, _sums);
    }

    public void Dispose() => _fleet.Dispose();

    private void Explore(
        List<(SecureStep, long, ReadOnlyMemory<byte>)> before,
        List<long[]> closed,
        int place,
        long[] members
    )
    {
        var step = Steps[place];
        using var server = SecureServer.Restore(_fleet.Group, before, place);
        var messages = members.ToDictionary(
            device => device,
            device => Message(server, device, step)
        );
        for (var subset = 0; subset < 1 << members.Length; subset++)
        {
            long[] left = [.. members.Where((_, i) => ((subset >> i) & 1) != 0)];
            List<(SecureStep, long, ReadOnlyMemory<byte>)> after =
            [
                .. left.Select(device => (step, device, (ReadOnlyMemory<byte>)messages[device])),
                .. before,
            ];
            using var next = SecureServer.Restore(_fleet.Group, after, place + 1);
            List<long[]> sets = [.. closed, left];
            if (Fails(sets))
            {
                Assert.NotNull(next.Failure);
                Assert.Throws<SecureFailedException>(next.Unmask);
                foreach (var device in left)
                    Assert.Throws<SecureFailedException>(() =>
                        next.AnswerFor(device, SecureStep.Unmask)
                    );
                // What those that are left would have done later doesn't matter any more.
                _patterns += (int)BigInteger.Pow(Steps.Length - place, left.Length);
                continue;
            }
            Assert.Null(next.Failure);
            if (step is not SecureStep.Unmask)
            {
                Explore(after, sets, place + 1, left);
                continue;
            }
            _patterns++;
            _sums++;
            var sum = _fleet.Sum(sets[2].Select(device => _masked[device]));
            sum.Unmask(next.Unmask());
            Assert.Equal(_fleet.Expected(sets[2]), _fleet.Read(sum));
        }
    }

    /// <summary>What a device sends, made by a client that was saved and restored.</summary>
    private byte[] Message(SecureServer server, long device, SecureStep step)
    {
        using var client = new SecureClient(_fleet.Group, device, SecureFleet.Root(device));
        if (step is SecureStep.Keys)
            return client.Keys();
        client.Shares(Answer(SecureStep.Shares));
        if (step is SecureStep.Shares)
            return client.Shares(Answer(SecureStep.Shares));
        var masked = client.Mask(
            Answer(SecureStep.Update),
            _fleet.UpdateOf(device),
            SecureFleet.WeightOf(device),
            _fleet.Quantizer
        );
        if (step is SecureStep.Update)
        {
            _masked[device] = masked;
            return [];
        }
        using var restored = SecureClient.Restore(_fleet.Group, device, client.Save());
        return restored.Unmask(Answer(SecureStep.Unmask));

        byte[] Answer(SecureStep step) => server.AnswerFor(device, step)!;
    }

    private static bool Fails(List<long[]> sets)
    {
        var keys = sets[0].Length;
        if (sets.Count is 1)
            return keys < 3;
        if (sets.Count < 4)
            return sets[^1].Length < Updates[keys];
        return sets[1].Any(device => sets[3].Count(other => other != device) < Threshold[keys]);
    }
}
