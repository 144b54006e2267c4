using Microsoft.Extensions.DependencyInjection;
using Orleans;
using Orleans.Hosting;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Client.Trust;

/// <summary>Adds token authentication to an Orleans client.</summary>
public static class ClusterTokenClientBuilderExtensions
{
    /// <summary>
    /// Authenticates this client's grain calls with a token. The token has the same permissions as the API key that you passed to
    /// <c>AddOrleansMlClient</c>. The token is renewed before it expires.
    /// </summary>
    public static IClientBuilder UseOrleansMlToken(this IClientBuilder builder)
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.Services.AddSingleton(provider =>
        {
            var tokens = provider.GetService<ITokensClient>()
                ?? throw new InvalidOperationException(
                    "UseOrleansMlToken() needs an OrleansMl client to request tokens. Register one with services.AddOrleansMlClient(…), or pass an OrleansMlClient as an argument."
                );
            return new ClusterTokenSource(
                async cancellationToken =>
                    await tokens.IssueAsync(request: null, cancellationToken),
                provider.GetService<TimeProvider>()
            );
        });
        builder.Services.AddSingleton<IOutgoingGrainCallFilter, ClusterTokenFilter>();
        return builder;
    }

    /// <summary>Authenticates this client's grain calls with a token from the gateway. The token is renewed before it expires.</summary>
    /// <param name="builder">The client.</param>
    /// <param name="gateway">
    /// The client that requests tokens, using an API key or a token from an identity provider. Do not dispose the gateway client while the
    /// Orleans client is in use.
    /// </param>
    /// <param name="request">The token's permissions. By default, the token has all permissions of the API key.</param>
    /// <example>
    /// <code>
    /// using var gateway = new OrleansMlClient(new OrleansMlClientOptions { Endpoints = [new Uri("https://oml.example")], ApiKey = key });
    /// builder.UseOrleansClient(client => client.UseOrleansMlToken(gateway));
    /// </code>
    /// </example>
    public static IClientBuilder UseOrleansMlToken(
        this IClientBuilder builder,
        OrleansMlClient gateway,
        ClusterTokenRequest? request = null
    )
    {
        ArgumentNullException.ThrowIfNull(gateway);
        return builder.UseOrleansMlToken(cancellationToken =>
            gateway.Tokens.IssueAsync(request, cancellationToken)
        );
    }

    /// <summary>Authenticates this client's grain calls with a token from <paramref name="issue"/>. The token is renewed before it expires.</summary>
    /// <param name="builder">The client.</param>
    /// <param name="issue">A function that requests a token. Use an <c>async</c> lambda, so that the compiler can convert the token response to the expected type.</param>
    public static IClientBuilder UseOrleansMlToken(
        this IClientBuilder builder,
        Func<CancellationToken, Task<ClusterTokenResponse>> issue
    )
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(issue);
        builder.Services.AddSingleton(provider => new ClusterTokenSource(
            issue,
            provider.GetService<TimeProvider>()
        ));
        builder.Services.AddSingleton<IOutgoingGrainCallFilter, ClusterTokenFilter>();
        return builder;
    }
}
