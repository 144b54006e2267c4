using System.Collections.Immutable;
using System.Diagnostics.Metrics;
using System.Globalization;
using OrleansMl.Federated.Core.Rounds;
using OrleansMl.Services.Operations;

namespace OrleansMl.Federated.Jobs;

/// <summary>
/// Reports the privacy budget spent by this silo's active jobs. These are the only instruments tagged with a job name;
/// each series ends with its job, which bounds cardinality. Thread-safe.
/// </summary>
internal sealed class PrivacyGauges : IDisposable
{
    private readonly Lock _gate = new();

    // Read without the lock: disposing a meter waits for its readers, which would deadlock.
    private ImmutableDictionary<string, Budget> _jobs = ImmutableDictionary<string, Budget>.Empty;
    private Meter? _meter;

    /// <summary>Updates a job's gauges, or removes them if it has ended or has no budget.</summary>
    public void Show(string job, FederatedJobState state)
    {
        if (
            state.Spec?.Privacy is not { Epsilon: > 0 } privacy
            || RoundTransitions.IsEnded(state.Phase)
        )
        {
            Remove(job);
            return;
        }

        lock (_gate)
        {
            _jobs = _jobs.SetItem(
                job,
                new Budget(
                    state.Privacy?.Epsilon ?? 0,
                    privacy.Epsilon,
                    privacy.Delta.ToString("R", CultureInfo.InvariantCulture)
                )
            );
            _meter ??= CreateMeter();
        }
    }

    /// <summary>Removes a job's time series.</summary>
    public void Remove(string job)
    {
        lock (_gate)
        {
            if (!_jobs.ContainsKey(job))
                return;

            _jobs = _jobs.Remove(job);
            // Recreate the meter, because exporters repeat the last value of a removed series while its meter exists.
            _meter?.Dispose();
            _meter = _jobs.IsEmpty ? null : CreateMeter();
        }
    }

    public void Dispose()
    {
        lock (_gate)
            _meter?.Dispose();
    }

    private Meter CreateMeter()
    {
        var meter = new Meter(GrainTelemetry.Name);
        Gauge(
            "oml.federated.privacy.epsilon",
            "Privacy budget (epsilon) that a running job has spent so far",
            static budget => budget.Spent
        );
        Gauge(
            "oml.federated.privacy.budget",
            "Total privacy budget (epsilon) of a running job",
            static budget => budget.Epsilon
        );
        return meter;

        void Gauge(string name, string description, Func<Budget, double> value) =>
            meter.CreateObservableGauge(
                name,
                () =>
                    _jobs.Select(job => new Measurement<double>(
                        value(job.Value),
                        GrainTelemetry.Tag("job", job.Key),
                        GrainTelemetry.Tag("delta", job.Value.Delta)
                    )),
                description: description
            );
    }

    private readonly record struct Budget(double Spent, double Epsilon, string Delta);
}
