using System.Runtime.ExceptionServices;
using OrleansMl.Client.Rows;
using OrleansMl.Client.Typed.Continuous;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Retraining;
using static System.FormattableString;

namespace OrleansMl.Client.Typed.Rules;

/// <summary>Calls the rule of <c>AddModel</c>, and turns its values into predictions.</summary>
/// <param name="IsQuantity">Whether the label is a number instead of a class.</param>
internal sealed record ApplicationRule<TRow, TLabel>(Func<TRow, TLabel> Function, bool IsQuantity)
{
    private static readonly Type Label = Nullable.GetUnderlyingType(typeof(TLabel))
        ?? typeof(TLabel);

    /// <summary>Every value of a bool or an enum; none for other labels.</summary>
    public IReadOnlyList<TLabel> Classes { get; } =
        Label == typeof(bool) ? [(TLabel)(object)false, (TLabel)(object)true]
        : Label.IsEnum ? [.. Enum.GetValues(Label).Cast<TLabel>().Distinct()]
        : [];

    /// <summary>Holds the outcomes from which a class gets its probabilities.</summary>
    public CalibrationCache? Status { get; init; }

    /// <summary>Calls the rule. Its error is kept, because it must not fail a prediction that a model makes.</summary>
    public RuleValue<TLabel> Call(TRow row)
    {
        try
        {
            var value = Function(row);
            return Format(value) is { } text
                ? new(value, text, Error: null)
                : throw new InvalidInputException(
                    Invariant(
                        $"Rule: expected a class or a finite number, got '{value?.ToString() ?? "null"}'."
                    )
                );
        }
        catch (Exception error)
        {
            return new(default!, Text: null, ExceptionDispatchInfo.Capture(error));
        }
    }

    public RuleValue<TLabel>[] CallAll(IReadOnlyList<TRow> rows)
    {
        var values = new RuleValue<TLabel>[rows.Count];
        for (var row = 0; row < values.Length; row++)
            values[row] = Call(rows[row]);
        return values;
    }

    /// <summary>Returns a warning if the rule failed on a row, or null.</summary>
    public static string? DescribeFailure(RuleValue<TLabel>[]? values) =>
        Array.Find(values ?? [], each => each.Error is not null).Error is { } failure
            ? $"The rule failed, so it is not scored on such rows: {failure.SourceException.Message}"
            : null;

    /// <summary>Gives the predictions of the rule's version its exact values, and the rates of the outcomes that have followed them.</summary>
    public void Complete(
        Prediction<TLabel>[] served,
        RuleValue<TLabel>[] called,
        LabelReader<TLabel> labels
    )
    {
        Status?.Observe(served[0].Version);
        for (var row = 0; row < served.Length; row++)
            served[row] = Complete(served[row], called[row], labels.ParseClass);
    }

    private Prediction<TLabel> Complete(
        Prediction<TLabel> served,
        RuleValue<TLabel> called,
        Func<string, TLabel>? parse
    )
    {
        called.Error?.Throw();
        served = served with { Value = called.Value, Source = PredictionSource.Rule };
        if (IsQuantity)
            return served with { Score = Cells.ToNumber(called.Value!) };

        var known = Classes
            .Append(called.Value)
            .DistinctBy(Format)
            .ToDictionary(each => Format(each)!);
        var rates = RuleRates.Find(
            Status?.RuleOutcomes ?? new Dictionary<string, IReadOnlyDictionary<string, double>>(),
            called.Text!,
            known.Keys
        );
        foreach (
            var name in parse is null || Classes.Count > 0
                ? []
                : rates.Keys.Except(known.Keys).ToList()
        )
        {
            try
            {
                known[name] = parse!(name);
            }
            catch (InvalidInputException)
            {
                // Another caller has reported it.
            }
        }

        var sum = known.Keys.Sum(name => rates[name]);
        return served with
        {
            Classes = known.Values.ToArray(),
            Probabilities = known.Keys.Select(name => rates[name] / sum).ToArray(),
            Probability = rates[called.Text!] / sum,
        };
    }

    /// <summary>Returns a prediction that the cluster knows nothing of.</summary>
    public Prediction<TLabel> PredictAlone(TRow row, string reason) =>
        Complete(
            new()
            {
                Value = default!,
                Notes = new[]
                {
                    $"The prediction was not stored, so it accepts no outcome. {reason}",
                },
            },
            Call(row),
            parse: null
        );

    private string? Format(TLabel value) =>
        value is null ? null
        : !IsQuantity
            ? Cells.ToCategory(value) is [_, ..] text ? text
                : null
        : Cells.ToNumber(value) is var number && double.IsFinite(number) ? Cells.ToText(number)
        : null;
}
