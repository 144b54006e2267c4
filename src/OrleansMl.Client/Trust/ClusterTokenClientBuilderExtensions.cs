using Microsoft.Extensions.DependencyInjection;
using Orleans;
using Orleans.Hosting;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Client.Trust;

/// <summary>Adds token authentication to an Orleans client.</summary>
public static class ClusterTokenClientBuilderExtensions
{
    /// <summary>
    /// Authenticates this client's grain calls with a token that has all permissions of the API key given to <c>AddOrleansMlClient</c>, and
    /// renews it before it expires.
    /// </summary>
    public static IClientBuilder UseOrleansMlToken(this IClientBuilder builder)
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.Services.AddSingleton(provider =>
        {
            var tokens =
                provider.GetService<ITokensClient>()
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

    /// <summary>Authenticates this client's grain calls with a token from the gateway, renewed before it expires.</summary>
    /// <param name="builder">The client.</param>
    /// <param name="gateway">The client that requests tokens, using an API key or an issuer's token. It must live as long as the Orleans client.</param>
    /// <param name="request">The token's permissions. Default: all permissions of the key.</param>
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

    /// <summary>Authenticates this client's grain calls with a token from <paramref name="issue"/>, renewed before it expires.</summary>
    /// <param name="builder">The client.</param>
    /// <param name="issue">Requests a token. Use an <c>async</c> lambda, so that the compiler can convert the token response to the expected type.</param>
    public static IClientBuilder UseOrleansMlToken(
        this IClientBuilder builder,
        Func<CancellationToken, Task<ClusterTokenAnswer>> issue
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
