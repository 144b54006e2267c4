using OrleansMl.Contracts.Serving.Watching;

namespace OrleansMl.Core.Monitoring;

/// <summary>Raises, keeps or clears alerts based on a closed window's measurements.</summary>
/// <param name="activeAlerts">The active alerts to re-evaluate.</param>
/// <param name="streaks">The previous window's <see cref="AlertChanges.Streaks"/>.</param>
internal sealed class AlertEvaluator(
    string model,
    IReadOnlyList<AlertSnapshot> activeAlerts,
    IReadOnlyDictionary<string, int> streaks,
    DateTimeOffset now
)
{
    private readonly Dictionary<string, int> _streaks = [];
    private readonly List<AlertSnapshot> _stillActive = [];
    private readonly List<AlertSnapshot> _raised = [];
    private readonly List<AlertSnapshot> _cleared = [];

    /// <summary>Evaluates one measurement.</summary>
    /// <param name="version">The version that was measured.</param>
    /// <param name="feature">The input or output; null: the whole model.</param>
    /// <param name="value">The measurement, or null if there is too little data to decide.</param>
    /// <param name="key">The streak key, which identifies the rule and its subject.</param>
    /// <param name="id">The id that an alert raised now would have.</param>
    public void Evaluate(
        AlertRule rule,
        int version,
        string? feature,
        double? value,
        string key,
        string id
    )
    {
        var streak = streaks.GetValueOrDefault(key);
        var there = activeAlerts.FirstOrDefault(a =>
            a.Rule == rule.Name && a.Feature == feature && a.Version == version
        );
        if (value is not { } measured)
        {
            if (streak > 0)
                _streaks[key] = streak;
            if (there is not null)
                _stillActive.Add(there);
            return;
        }
        var isPast = rule.Above is { } most ? measured > most : measured < rule.Below;
        if (!isPast)
        {
            if (there is not null)
                _cleared.Add(there with { Value = measured, ClearedAt = now });
            return;
        }
        _streaks[key] = streak + 1;
        if (there is not null)
        {
            _stillActive.Add(there with { Value = measured });
        }
        else if (streak + 1 >= rule.ForWindows)
        {
            var alert = new AlertSnapshot
            {
                Id = id,
                Model = model,
                Version = version,
                Rule = rule.Name,
                Measure = rule.Measure,
                Metric = rule.Metric,
                Feature = feature,
                Value = measured,
                Bound = rule.Above ?? rule.Below!.Value,
                RaisedAt = now,
            };
            _stillActive.Add(alert);
            _raised.Add(alert);
        }
    }

    /// <summary>Returns the accumulated changes. Alerts that were not evaluated are cleared with a reason.</summary>
    public AlertChanges Changes()
    {
        _cleared.AddRange(
            activeAlerts
                .Where(a =>
                    !_stillActive.Any(s => s.Id == a.Id) && !_cleared.Any(c => c.Id == a.Id)
                )
                .Select(a =>
                    a with
                    {
                        ClearedAt = now,
                        Reason = "The rule was removed from the policy.",
                    }
                )
        );
        return new AlertChanges(_stillActive, _raised, _cleared, _streaks);
    }
}
