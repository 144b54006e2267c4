using System.Security.Cryptography;
using Microsoft.Extensions.Options;
using Microsoft.Extensions.Time.Testing;
using OrleansMl.Contracts;
using OrleansMl.Core.Security;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Devices;

namespace OrleansMl.Federated.Tests;

public sealed class DeviceTokenTests
{
    private static readonly DateTimeOffset Start = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private readonly FakeTimeProvider _time = new(Start);
    private readonly ClusterKeyRing _keys;
    private readonly DeviceTokens _tokens;

    public DeviceTokenTests()
    {
        _keys = new ClusterKeyRing(_time, Options.Create(new ClusterTokenOptions()));
        _tokens = new DeviceTokens(_keys, _time);
        _keys.Apply([Key("k1")]);
    }

    private ClusterKey Key(string id) =>
        new(id, RandomNumberGenerator.GetBytes(32), _time.GetUtcNow());

    [Fact]
    public void A_token_returns_its_claims_until_it_expires()
    {
        var claims = new DeviceClaims(long.MaxValue - 5, 77, Start.AddDays(7));

        var token = _tokens.Issue(claims);

        Assert.Equal(49, token.Length);
        Assert.Equal(TokenVerdict.Good, _tokens.Verify(token, out var read));
        Assert.Equal(claims, read);
        _time.Advance(TimeSpan.FromDays(7));
        Assert.Equal(TokenVerdict.Expired, _tokens.Verify(token, out _));
    }

    [Fact]
    public void A_token_altered_at_any_position_is_unknown()
    {
        var token = _tokens.Issue(new DeviceClaims(1, 1, Start.AddDays(7)));

        for (var i = 0; i < token.Length; i++)
        {
            var forged = token.ToCharArray();
            forged[i] = forged[i] == 'x' ? 'y' : 'x';
            Assert.Equal(TokenVerdict.Unknown, _tokens.Verify(forged, out _));
            Assert.Equal(TokenVerdict.Unknown, _tokens.Verify(token.AsSpan(0, i), out _));
        }
        Assert.Equal(TokenVerdict.Unknown, _tokens.Verify(token + "AAAA", out _));
    }

    [Fact]
    public void A_task_names_its_device_and_round()
    {
        // So long that the text has no spare bits, which a reader may pass over.
        var task = new TaskClaims(
            new string('j', ResourceName.MaxLength - 2),
            int.MaxValue,
            3,
            long.MaxValue,
            Start.AddHours(1)
        );

        var name = _tokens.IssueTask(task);

        Assert.Equal(TokenVerdict.Good, _tokens.VerifyTask(name, out var read));
        Assert.Equal(task, read);
        for (var i = 0; i < name.Length; i++)
        {
            var forged = name.ToCharArray();
            forged[i] = forged[i] == 'x' ? 'y' : 'x';
            Assert.Equal(TokenVerdict.Unknown, _tokens.VerifyTask(forged, out _));
        }
        var longest = task with { Job = new string('j', ResourceName.MaxLength) };
        _tokens.VerifyTask(_tokens.IssueTask(longest), out read);
        Assert.Equal(longest, read);
    }

    [Fact]
    public void One_kind_of_token_is_never_accepted_as_another()
    {
        var device = _tokens.Issue(new DeviceClaims(1, 1, Start.AddDays(7)));
        var task = _tokens.IssueTask(new TaskClaims("a", 1, 1, 1, Start.AddDays(7)));
        var enrolment = _tokens.IssueEnrolment(
            new EnrolmentClaims(new Dictionary<string, string>(), Start.AddDays(7))
        );

        Assert.Equal(TokenVerdict.Unknown, _tokens.VerifyTask(device.AsSpan(5), out _));
        Assert.Equal(TokenVerdict.Unknown, _tokens.VerifyTask(enrolment.AsSpan(5), out _));
        Assert.Equal(TokenVerdict.Unknown, _tokens.Verify("omld_" + task, out _));
        Assert.Equal(TokenVerdict.Unknown, _tokens.Verify("omld_" + enrolment[5..], out _));
        Assert.Equal(TokenVerdict.Unknown, _tokens.VerifyEnrolment("omle_" + device[5..], out _));
        Assert.Equal(TokenVerdict.Unknown, _tokens.VerifyEnrolment("omle_" + task, out _));
    }

    [Fact]
    public void An_enrolment_keeps_its_labels()
    {
        var claims = new EnrolmentClaims(
            new Dictionary<string, string> { ["region"] = "eu", ["owner"] = "Zoë" },
            Start.AddMinutes(1)
        );

        var token = _tokens.IssueEnrolment(claims);

        Assert.Equal(TokenVerdict.Good, _tokens.VerifyEnrolment(token, out var read));
        Assert.Equal(claims.Labels, read!.Labels);
        Assert.Equal(claims.Expires, read.Expires);
        _time.Advance(TimeSpan.FromMinutes(1));
        Assert.Equal(TokenVerdict.Expired, _tokens.VerifyEnrolment(token, out _));
    }

    [Fact]
    public void Tokens_survive_key_rotation_but_not_the_retirement_of_their_key()
    {
        var old = _keys.Active!;
        var token = _tokens.Issue(new DeviceClaims(1, 1, Start.AddDays(7)));
        var first = new ClusterKey("k1", RandomNumberGenerator.GetBytes(32), Start);
        _keys.Apply([first]);
        Assert.Equal(TokenVerdict.Unknown, _tokens.Verify(token, out _));
        token = _tokens.Issue(new DeviceClaims(1, 1, Start.AddDays(7)));

        _time.Advance(TimeSpan.FromDays(1));
        var second = Key("k2");
        _keys.Apply([second, first]);
        _time.Advance(TimeSpan.FromHours(1));
        _keys.Apply([second, first]);

        Assert.Equal("k2", _keys.Active!.Id);
        Assert.Equal(TokenVerdict.Good, _tokens.Verify(token, out _));
        _keys.Apply([second]);
        Assert.Equal(TokenVerdict.Unknown, _tokens.Verify(token, out _));
        Assert.False(old.DeviceKey.SequenceEqual(_keys.Active!.DeviceKey));
    }

    [Fact]
    public void Without_keys_nothing_is_issued()
    {
        var tokens = new DeviceTokens(
            new ClusterKeyRing(_time, Options.Create(new ClusterTokenOptions())),
            _time
        );

        Assert.Throws<UnavailableException>(() => tokens.Issue(new DeviceClaims(1, 1, Start)));
    }
}
