using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Serving.Retraining;

/// <summary>
/// The settings of continuous training, which stores a model's inputs and turns predictions with outcomes into training rows.
/// </summary>
[GenerateSerializer, Immutable]
[Alias("oml.RetrainingPolicy")]
public sealed record RetrainingPolicy
{
    /// <summary>The column in which a request sends the prediction of the application's rule, and in which it is stored. It is never an input of a trained model.</summary>
    public const string RuleColumn = "rule_prediction";

    /// <summary>
    /// A column of the requests that identifies a case, such as an order number. Outcomes can then be reported by its value. The model need
    /// not use the column.
    /// </summary>
    [Id(0)]
    public string? Key { get; init; }

    /// <summary>
    /// Further columns of the requests that are stored with the inputs, at most 20. Name a person's key here, so that an erasure finds
    /// the rows.
    /// </summary>
    [Id(1)]
    public IReadOnlyList<string> Keep
    {
        get => field ?? Array.Empty<string>();
        init;
    }

    /// <summary>How long a prediction waits for its outcome, in seconds, from 1 to 400 days. Null means 60 days.</summary>
    [Id(2)]
    public int? WaitSeconds { get; init; }

    /// <summary>
    /// The class or number that applies if no outcome has arrived after <see cref="WaitSeconds"/>, which must then be set. No row is
    /// learned before that time. If null, a prediction without an outcome becomes no row.
    /// </summary>
    [Id(3)]
    public string? DefaultOutcome { get; init; }

    /// <summary>
    /// Whether a prediction is stored before its response is sent, so that a crash loses none. If null, it is, but while the database is
    /// down or stalled, the response is sent anyway and says so. If true, the request then fails.
    /// </summary>
    public bool? Durable
    {
        get =>
            IsAlwaysDurable ? true
            : IsNeverDurable ? false
            : null;
        init
        {
            IsAlwaysDurable = value is true;
            IsNeverDurable = value is false;
        }
    }

    /// <summary>The fraction of the outcomes that the intervals of a regression should cover, from 0.5 to 0.99; null for no intervals.</summary>
    [Id(5)]
    public double? Interval { get; init; }

    /// <summary>Whether a classifier's probabilities are calibrated on its outcomes; see <see cref="RetrainingStatus.Calibration"/>.</summary>
    [Id(6)]
    public bool Calibrate { get; init; }

    /// <summary>Whether continuous training was turned off. Requests may still have the key and the kept columns, but nothing is stored.</summary>
    [Id(7)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsStopped { get; init; }

    /// <summary>How many new outcomes start a cycle, from 1 to 100,000. Null means a twentieth of the rows so far, from 50 to 5,000.</summary>
    [Id(8)]
    public int? MinOutcomes { get; init; }

    /// <summary>Whether requests send the prediction of the application's rule in <see cref="RuleColumn"/>, so that the rule is scored against the model.</summary>
    [Id(10)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasRule { get; init; }

    /// <summary>
    /// The columns that may become inputs, at most 1,000. They are stored even while the champion does not use them, as when they were constant
    /// in its few rows. If there are any, the model is trained from scratch whenever its rows have doubled, and chooses among them again.
    /// </summary>
    [Id(11)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? CandidateInputs { get; init; }

    /// <summary>The classes that outcomes can have, at most 1,000. Rows with one that the champion does not know yet are not held back.</summary>
    [Id(12)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Classes { get; init; }

    // Release 0.8.0 cannot read a null in this field, so the third state has its own.
    [Id(4)]
    internal bool IsAlwaysDurable { get; init; }

    [Id(9)]
    internal bool IsNeverDurable { get; init; }
}
