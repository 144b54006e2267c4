using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using OrleansMl.Core.Documents;

namespace OrleansMl.Services.Operations;

/// <summary>Registers options that are read from the configuration.</summary>
internal static class CheckedOptions
{
    /// <summary>The service key of OrleansMl's configuration in a silo whose root configuration belongs to an application.</summary>
    public const string ConfigurationKey = "OrleansMl";

    /// <summary>Adds options that are bound to a configuration section and validated at startup.</summary>
    public static void AddCheckedOptions<T>(this IServiceCollection services, string section)
        where T : class
    {
        services.AddSingleton<IValidateOptions<T>>(new OptionsCheck<T>($"{section}:"));
        services
            .AddOptions<T>()
            .Configure<IServiceProvider>(
                (options, provider) =>
                {
                    var root = provider.GetKeyedService<IConfiguration>(ConfigurationKey)
                        ?? provider.GetRequiredService<IConfiguration>();
                    root.GetSection(section).Bind(options);
                }
            )
            .ValidateOnStart();
    }
}
