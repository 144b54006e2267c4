using System.Security.Cryptography;
using Microsoft.Extensions.Options;
using Microsoft.Extensions.Time.Testing;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;

namespace OrleansMl.Core.Tests.Security;

/// <summary>A token of an Orleans client lives no longer than the API key that it was issued to.</summary>
public sealed class ClusterTokensTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly KeyRing _ring;
    private readonly ClusterTokens _tokens;

    public ClusterTokensTests()
    {
        var options = Options.Create(new ClusterTokenOptions());
        var keys = new ClusterKeyRing(_time, options);
        keys.Apply([new ClusterKey("k1", RandomNumberGenerator.GetBytes(32), _time.GetUtcNow())]);
        _ring = new KeyRing(_time, Options.Create(new KeyRingOptions()));
        _tokens = new ClusterTokens(keys, _ring, _time, options);
    }

    private string Issue(string? secret) =>
        _tokens
            .Issue(
                new ClusterTokenClaims
                {
                    Cluster = "oml",
                    Key = "",
                    Subject = "shop",
                    ApiKey = "a",
                    ApiKeyDigest = secret is null ? null : ApiKeyText.Digest(secret),
                    Permissions = Permission.Predict,
                    Models = ["*"],
                    IssuedMs = 0,
                    ExpiresMs = 0,
                },
                TimeSpan.FromSeconds(600)
            )
            .Token;

    private void Apply(long revision, string secret, string? previous, double? graceSeconds) =>
        _ring.Apply(
            new ApiKeyRing
            {
                Revision = revision,
                Keys =
                [
                    new ApiKeyCredential
                    {
                        Digest = ApiKeyText.Digest(secret),
                        PreviousDigest = previous is null ? null : ApiKeyText.Digest(previous),
                        Key = new ApiKeySnapshot
                        {
                            Id = "a",
                            Name = "shop",
                            Roles = [AccessRole.Predictor],
                            Models = ["*"],
                            CreatedAt = DateTimeOffset.UnixEpoch,
                            PreviousUntil = graceSeconds is { } grace
                                ? _time.GetUtcNow().AddSeconds(grace)
                                : null,
                        },
                    },
                ],
            },
            _time.GetTimestamp()
        );

    [Theory]
    [InlineData(null)]
    [InlineData("s1")]
    public void A_silo_that_cannot_read_the_API_keys_accepts_no_token_issued_to_one(string? secret)
    {
        var token = Issue(secret);

        // Just after startup: a restart must not reject callers.
        _tokens.Verify(token, "oml");
        _time.Advance(TimeSpan.FromSeconds(61));
        Assert.Throws<UnavailableException>(() => _tokens.Verify(token, "oml"));
        Apply(1, "s1", null, null);
        Assert.Equal("shop", _tokens.Verify(token, "oml").Claims.Subject);
        _time.Advance(TimeSpan.FromSeconds(61));
        Assert.Throws<UnavailableException>(() => _tokens.Verify(token, "oml"));
    }

    [Fact]
    public void A_silo_that_has_not_yet_read_a_new_secret_does_not_report_it_as_replaced()
    {
        Apply(1, "s1", null, null);
        _time.Advance(TimeSpan.FromSeconds(1));
        var token = Issue("s2");

        Assert.Throws<UnavailableException>(() => _tokens.Verify(token, "oml"));
        Apply(2, "s2", "s1", graceSeconds: 0);
        _tokens.Verify(token, "oml");
    }

    [Fact]
    public void A_replaced_secret_ends_its_tokens_when_the_grace_is_over()
    {
        Apply(1, "s1", null, null);
        var token = Issue("s1");

        Apply(2, "s2", "s1", graceSeconds: 20);
        _tokens.Verify(token, "oml");
        _time.Advance(TimeSpan.FromSeconds(20));

        var error = Assert.Throws<AccessRefusedException>(() => _tokens.Verify(token, "oml"));
        Assert.Contains("replaced", error.Message, StringComparison.Ordinal);
        _tokens.Verify(Issue("s2"), "oml");
        Apply(3, "s3", "s2", graceSeconds: 0);
        Assert.Throws<AccessRefusedException>(() => _tokens.Verify(token, "oml"));
    }
}
