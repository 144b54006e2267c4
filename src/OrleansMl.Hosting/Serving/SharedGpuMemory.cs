using System.ComponentModel;
using System.Globalization;
using OrleansMl.Hosting.History;
using OrleansMl.Services.Serving.Acceleration;

namespace OrleansMl.Hosting.Serving;

/// <summary>Keeps training out of the serving budget of a GPU that is also a compute slot. LibTorch would otherwise cache all free memory.</summary>
/// <param name="shared">The budgets of the GPUs that both serve and train.</param>
internal sealed partial class SharedGpuMemory(
    IReadOnlyList<GpuBudget> shared,
    GpuSource gpus,
    ILogger<SharedGpuMemory> logger
) : IHostedLifecycleService
{
    private const string Variable = "PYTORCH_CUDA_ALLOC_CONF";
    private const string Setting = "per_process_memory_fraction";

    /// <summary>Returns the allocator's settings with the largest fraction that every shared GPU leaves to training.</summary>
    /// <param name="configured">The operator's settings, whose own fraction is kept.</param>
    /// <param name="shared">The budgets.</param>
    /// <param name="totals">Each GPU's memory in bytes.</param>
    /// <exception cref="InvalidOperationException">A GPU's memory is unknown, or its budget leaves none.</exception>
    public static string CreateSettings(
        string? configured,
        IReadOnlyList<GpuBudget> shared,
        IReadOnlyDictionary<string, long> totals
    )
    {
        if (configured?.Contains(Setting, StringComparison.Ordinal) == true)
            return configured;

        var fraction = shared.Min(budget =>
            totals.GetValueOrDefault(budget.Device) switch
            {
                0 => throw new InvalidOperationException(
                    $"nvidia-smi did not report the memory of {budget.Device}."
                ),
                var total when total <= budget.Bytes => throw new InvalidOperationException(
                    $"The serving budget of {budget.Device} is {budget.Bytes:N0} bytes, expected less than its memory of {total:N0} bytes."
                ),
                var total => 1 - ((double)budget.Bytes / total),
            }
        );
        var setting = string.Create(CultureInfo.InvariantCulture, $"{Setting}:{fraction:0.####}");
        return string.IsNullOrEmpty(configured) ? setting : $"{configured},{setting}";
    }

    // Workers inherit the variable, and none starts before this phase has ended.
    public async Task StartingAsync(CancellationToken cancellationToken)
    {
        try
        {
            var totals = await gpus.ReadMemoryAsync(cancellationToken);
            var settings = CreateSettings(
                Environment.GetEnvironmentVariable(Variable),
                shared,
                totals
            );
            Environment.SetEnvironmentVariable(Variable, settings);
        }
        catch (Exception error)
            when (error is InvalidOperationException or TimeoutException or Win32Exception)
        {
            LogUnlimited(error.Message);
        }
    }

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    [LoggerMessage(
        LogLevel.Warning,
        "Training may use GPU memory that is budgeted for serving. {Reason}"
    )]
    private partial void LogUnlimited(string reason);
}
