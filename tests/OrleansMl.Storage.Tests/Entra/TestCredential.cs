using Azure.Core;

namespace OrleansMl.Storage.Tests.Entra;

/// <summary>A token source that contacts nothing.</summary>
internal sealed class TestCredential(Func<string, AccessToken> issue) : TokenCredential
{
    public override AccessToken GetToken(
        TokenRequestContext requestContext,
        CancellationToken cancellationToken
    ) => issue(requestContext.Scopes.Single());

    public override ValueTask<AccessToken> GetTokenAsync(
        TokenRequestContext requestContext,
        CancellationToken cancellationToken
    ) => new(issue(requestContext.Scopes.Single()));
}
