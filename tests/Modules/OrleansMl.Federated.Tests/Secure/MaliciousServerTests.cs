using OrleansMl.Updates.Secure;

namespace OrleansMl.Federated.Tests.Secure;

/// <summary>Tests a device's defenses against a malicious server.</summary>
public sealed class MaliciousServerTests : IDisposable
{
    private readonly Authority _authority = new();

    [Fact]
    public void A_device_never_reveals_both_kinds_of_share()
    {
        using var round = Masked(active: false);
        var device = round.Fleet.Devices[0];
        long[] others = [.. round.Fleet.Devices.Skip(1)];
        round.Fleet[device].Unmask(Sets(others, []));

        // The same set is a retry. A different set is rejected, even by a restored client.
        round.Fleet[device].Unmask(Sets(others, []));
        var second = Sets(others[1..], others[..1]);
        Assert.Throws<SecureFailedException>(() => round.Fleet[device].Unmask(second));
        using var restored = round.Fleet.Restored(device);
        Assert.Throws<SecureFailedException>(() => restored.Unmask(second));
    }

    [Fact]
    public void A_device_reveals_nothing_if_a_neighbor_is_in_both_lists()
    {
        using var round = Masked(active: false);
        long[] others = [.. round.Fleet.Devices.Skip(1)];
        Assert.Throws<SecureFailedException>(() =>
            round.Fleet[round.Fleet.Devices[0]].Unmask(Sets(others, others[..1]))
        );
    }

    [Fact]
    public void A_device_reveals_nothing_if_fewer_neighbors_survived_than_the_threshold()
    {
        using var round = Masked(active: false);
        long[] others = [.. round.Fleet.Devices.Skip(1)];
        Assert.Throws<SecureFailedException>(() =>
            round.Fleet[round.Fleet.Devices[0]].Unmask(Sets(others[..2], others[2..]))
        );
    }

    [Fact]
    public void A_device_withholds_its_update_when_too_few_neighbors_sealed_their_shares()
    {
        using var round = new SecureRound(Group(active: false), 10, _authority);
        round.Run(SecureStep.Keys, 9);
        round.Run(SecureStep.Shares, 9);
        var device = round.Fleet.Devices[0];
        var answer = SecurePacket.Read(round.Server.AnswerFor(device, SecureStep.Update)!);
        const int width = 92;
        var fewer = SecurePacket.Write(
            SecurePacket.Numbers("devices", answer.Devices("devices").AsSpan(..2)),
            SecurePacket.Rows("shares", width, answer.Rows("shares", 8, width)[..(2 * width)])
        );
        Assert.Throws<SecureFailedException>(() => round.Fleet.Masked(device, fewer));
    }

    [Fact]
    public void Keys_forged_by_the_server_are_rejected_in_active_mode()
    {
        using var round = new SecureRound(Group(active: true), 10, _authority);
        round.Run(SecureStep.Keys, 9);
        var device = round.Fleet.Devices[0];
        var answer = round.Server.AnswerFor(device, SecureStep.Shares)!;
        // The last row of keys precedes eight proofs of 160 bytes.
        answer[^(8 * 160 + 1)] ^= 1;
        var error = Assert.Throws<SecureFailedException>(() => round.Fleet[device].Shares(answer));
        Assert.Contains("are not signed", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_low_threshold_is_rejected_in_the_active_mode()
    {
        using var round = new SecureRound(Group(active: true), 10, _authority);
        round.Run(SecureStep.Keys, 9);
        var device = round.Fleet.Devices[0];
        var answer = SecurePacket.Read(round.Server.AnswerFor(device, SecureStep.Shares)!);
        Assert.Equal([6], answer.Numbers("threshold"));
        var lower = SecurePacket.Write(
            SecurePacket.Numbers("threshold", [5]),
            SecurePacket.Numbers("devices", answer.Devices("devices")),
            SecurePacket.Rows("keys", 96, answer.Rows("keys", 8, 96)),
            SecurePacket.Rows("proofs", 160, answer.Rows("proofs", 8, 160))
        );
        Assert.Throws<SecureFailedException>(() => round.Fleet[device].Shares(lower));
    }

    [Fact]
    public void A_server_that_sends_inconsistent_survivor_lists_gets_no_share_in_active_mode()
    {
        using var round = Masked(active: true);
        // Half the devices are told that the last one is gone: each half has its signatures, and neither has the threshold of six others.
        long[] all = [.. round.Fleet.Devices];
        long[] fewer = all[..^1];
        byte[] Signed(int i, long[] set) =>
            round
                .Fleet[all[i]]
                .Consistency(SecurePacket.Write(SecurePacket.Numbers("survivors", set)));
        var proofs = all.Select(
                (_, i) =>
                    SecurePacket.Read(Signed(i, i % 2 == 0 ? all : fewer)).Rows("proof", 1, 160)
            )
            .SelectMany(proof => proof.ToArray())
            .ToArray();
        var answer = SecurePacket.Write(
            SecurePacket.Numbers("signers", all),
            SecurePacket.Rows("proofs", 160, proofs)
        );
        for (var i = 0; i < all.Length; i++)
            Assert.Throws<SecureFailedException>(() => round.Fleet[all[i]].Unmask(answer));
    }

    public void Dispose() => _authority.Dispose();

    private SecureRound Masked(bool active)
    {
        var round = new SecureRound(Group(active), 10, _authority);
        foreach (var step in new[] { SecureStep.Keys, SecureStep.Shares, SecureStep.Update })
            round.Run(step, 9);
        return round;
    }

    private static byte[] Sets(long[] survivors, long[] gone) =>
        SecurePacket.Write(
            SecurePacket.Numbers("survivors", survivors),
            SecurePacket.Numbers("gone", gone)
        );

    private static SecureGroup Group(bool active) =>
        new()
        {
            Name = "phones/3/0",
            Size = 9,
            Active = active,
        };
}
