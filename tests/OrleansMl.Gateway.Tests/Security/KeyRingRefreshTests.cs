using Microsoft.Extensions.Options;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;
using OrleansMl.Gateway.Security;
using OrleansMl.Gateway.Tests.Serving;
using OrleansMl.Services.Security;
using OrleansMl.TestSupport.Operations;

namespace OrleansMl.Gateway.Tests.Security;

public sealed class KeyRingRefreshTests
{
    [Theory]
    [InlineData(false, false, 1)]
    [InlineData(false, true, 0)]
    [InlineData(true, false, 0)]
    public async Task A_silo_that_stores_a_valid_key_but_requires_none_warns_once(
        bool isConfigured,
        bool isRevoked,
        int warnings
    )
    {
        var digest = new string('a', 64);
        var key = new ApiKeySnapshot
        {
            Id = "4f7k2m9x",
            Name = "ci",
            Roles = [AccessRole.Reader],
            Models = ["*"],
            CreatedAt = DateTimeOffset.UnixEpoch,
            RevokedAt = isRevoked ? DateTimeOffset.UnixEpoch : null,
        };
        var stored = new ApiKeyRing
        {
            Revision = 1,
            Keys = [new ApiKeyCredential { Key = key, Digest = digest }],
        };
        var security = new SecurityOptions();
        if (isConfigured)
            security.ApiKeys.Add(digest);

        var grain = MethodStub.Of<IApiKeyRingGrain>(_ => Task.FromResult(stored));
        var options = Options.Create(new KeyRingOptions());
        var log = new WarningLog<KeyRingRefresh>();
        using var refresh = new KeyRingRefresh(
            MethodStub.Of<IGrainFactory>(_ => grain),
            new KeyRing(TimeProvider.System, options),
            TimeProvider.System,
            options,
            Options.Create(security),
            log
        );

        await refresh.RefreshAsync(TestContext.Current.CancellationToken);
        await refresh.RefreshAsync(TestContext.Current.CancellationToken);

        Assert.Equal(warnings, log.Messages.Count);
        Assert.All(log.Messages, message =>
            Assert.Contains("Security:ApiKeys", message, StringComparison.Ordinal)
        );
    }
}
