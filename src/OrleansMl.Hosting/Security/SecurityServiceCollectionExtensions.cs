using Microsoft.Extensions.Options;
using OrleansMl.Gateway.Security;
using OrleansMl.Hosting.Operations;

namespace OrleansMl.Hosting.Security;

internal static class SecurityServiceCollectionExtensions
{
    /// <summary>Adds the security options and the audit log's retention.</summary>
    public static void AddOrleansMlSecurity(
        this IServiceCollection services,
        SiloConfiguration configuration
    )
    {
        services
            .AddOptions<SecurityOptions>()
            .Configure(options =>
            {
                configuration.Fill(SecurityOptions.Section, options);
                options.Required = configuration.Security.Required;
            });
        services.AddSingleton<StoredAuthentication>();
        services.AddSingleton(Options.Create(configuration.Audit));
        services.AddHostedService<AuditRetention>();
    }
}
