using Microsoft.Extensions.DependencyInjection;

namespace OrleansMl.Client.Typed.Lifecycle;

/// <summary>A property that one of the host's models predicts. The container has one for each registration with a label.</summary>
/// <param name="Member">The property's name in C#.</param>
internal sealed record RegisteredLabel(string Model, Type Row, string Member)
{
    public static IReadOnlyList<RegisteredLabel> Of(IServiceProvider services) =>
        [.. services.GetServices<RegisteredLabel>()];

    /// <summary>Lets the host's own trainings and backtests choose the same inputs. An application may have created the context itself.</summary>
    public static void ShareWithContext(IServiceProvider services) =>
        services.GetService<OrleansMlContext>()?.Labels = Of(services);
}
