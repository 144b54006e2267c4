using OrleansMl.Engines.Onnx;
using OrleansMl.Hosting.History;
using OrleansMl.Hosting.Operations;
using OrleansMl.Services.Serving.Acceleration;

namespace OrleansMl.Hosting.Serving;

internal static class InferenceServiceCollectionExtensions
{
    /// <summary>Adds the inference engine and the devices that it serves on.</summary>
    public static void AddOrleansMlInference(
        this IServiceCollection services,
        SiloConfiguration configuration
    )
    {
        services.AddOnnxEngine(options =>
        {
            configuration.Fill(ConfigurationSections.Onnx, options);
            options.MaxMemoryBytes ??= MemoryShares.Of(configuration.Silo).Runtime;
        });
        var budgets = configuration.Silo.ServingBudgets();
        services.AddSingleton(new ServingAcceleratorSettings(budgets));

        var slots = configuration.Silo.TrainingDevices();
        var shared = budgets
            .Where(budget => slots.Contains(budget.Device, StringComparer.Ordinal))
            .ToList();
        if (shared.Count == 0)
            return;

        services.AddHostedService(provider => new SharedGpuMemory(
            shared,
            new GpuSource(
                configuration.Silo.Name,
                Environment.GetEnvironmentVariable("PATH"),
                provider.GetRequiredService<TimeProvider>()
            ),
            provider.GetRequiredService<ILogger<SharedGpuMemory>>()
        ));
    }
}
