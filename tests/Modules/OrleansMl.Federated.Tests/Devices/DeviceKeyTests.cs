using Microsoft.Extensions.Options;
using Microsoft.Extensions.Time.Testing;
using OrleansMl.Core.Security;
using OrleansMl.Federated.Core.Devices;
using OrleansMl.Services.Security;
using OrleansMl.TestSupport.Security;

namespace OrleansMl.Federated.Tests.Devices;

public sealed class DeviceKeyTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly MemoryClusterKeys _keys;

    public DeviceKeyTests() => _keys = new(_time);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task An_enrolment_token_outlasts_a_year_of_automatic_rotations_and_a_restart()
    {
        var (rotation, tokens) = await StartSiloAsync();
        await PassAsync(rotation, days: 29);
        var token = Enrol(tokens);

        await PassAsync(rotation, days: 364);
        var (_, restarted) = await StartSiloAsync();

        Assert.DoesNotContain(await _keys.ReadAsync(Cancel), key => key.Id == "k1");
        Assert.Equal(TokenVerdict.Good, tokens.VerifyEnrolment(token, out _));
        Assert.Equal(TokenVerdict.Good, restarted.VerifyEnrolment(token, out _));

        await PassAsync(rotation, days: 40);
        Assert.Equal(TokenVerdict.Unknown, tokens.VerifyEnrolment(token, out _));
    }

    [Fact]
    public async Task An_operators_rotation_revokes_old_and_recent_enrolment_tokens()
    {
        var (rotation, tokens) = await StartSiloAsync();
        var old = Enrol(tokens);
        await PassAsync(rotation, days: 40);
        var recent = Enrol(tokens);

        await rotation.RotateAsync(Cancel);
        await PassAsync(rotation, days: 2);

        Assert.Equal(TokenVerdict.Unknown, tokens.VerifyEnrolment(old, out _));
        Assert.Equal(TokenVerdict.Unknown, tokens.VerifyEnrolment(recent, out _));
        Assert.Equal(TokenVerdict.Good, tokens.VerifyEnrolment(Enrol(tokens), out _));
    }

    private string Enrol(DeviceTokens tokens) =>
        tokens.IssueEnrolment(
            new(new Dictionary<string, string>(), _time.GetUtcNow().AddDays(DeviceTokens.MaxDays))
        );

    private async Task<(ClusterKeyRotation, DeviceTokens)> StartSiloAsync()
    {
        var options = Options.Create(new ClusterTokenOptions());
        var ring = new ClusterKeyRing(_time, options);
        var rotation = new ClusterKeyRotation(_keys, ring, new MemoryAuditLog(), _time, options);
        await rotation.RefreshAsync(Cancel);
        return (rotation, new(ring, _time));
    }

    private async Task PassAsync(ClusterKeyRotation rotation, int days)
    {
        for (var day = 0; day < days; day++)
        {
            _time.Advance(TimeSpan.FromDays(1));
            await rotation.RefreshAsync(Cancel);
        }
    }
}
