using System.Linq.Expressions;

namespace OrleansMl.Client.Typed;

/// <summary>Options for a model that keeps learning from its outcomes.</summary>
/// <typeparam name="TRow">Your class.</typeparam>
/// <typeparam name="TLabel">The type of the predicted property.</typeparam>
public sealed record ModelOptions<TRow, TLabel>
{
    /// <summary>The options of the first training. Changing them trains again at the next start.</summary>
    public TrainingOptions<TRow> Training { get; init; } = new();

    /// <summary>
    /// The property that identifies a row, such as an order number, by which outcomes can then be reported. It is no input.
    /// Default: the key in <see cref="Training"/>, if any.
    /// </summary>
    public Expression<Func<TRow, object?>>? Key { get; init; }

    /// <summary>
    /// The rule that the application uses today, or a constant such as <c>_ => false</c>. It predicts until a model clearly beats it, and is
    /// then scored against the model, so it is called for every row. With a rule, the model needs no training rows.
    /// </summary>
    public Func<TRow, TLabel>? Rule { get; init; }

    /// <summary>
    /// The version of the label's meaning, from 1. Raise it when the definition changes but the property does not. The model then starts
    /// again from your rows, and learns no outcome that is reported for another version. Default 1.
    /// </summary>
    public int LabelVersion { get; init; } = 1;

    /// <summary>The property, such as a customer's ID, whose rows stay with one version in a split or a canary release. Default: <see cref="Key"/>.</summary>
    public Expression<Func<TRow, object?>>? RoutingKey { get; init; }

    /// <summary>Properties that are stored with each row even if they are no inputs, at most 20. Name a person's key, so that an erasure finds the rows.</summary>
    public IReadOnlyList<Expression<Func<TRow, object?>>> Keep { get; init; } = [];

    /// <summary>How long a prediction waits for its outcome, from a second to 400 days. Default: 60 days.</summary>
    public TimeSpan? Wait { get; init; }

    /// <summary>
    /// The outcome of a prediction that has none after <see cref="Wait"/>, which must then be set. Use it if only one class is reported, as
    /// with clicks. It also applies to the training rows with a null label. If you do not set it, such rows and predictions are not learned.
    /// </summary>
    public TLabel? DefaultOutcome
    {
        get;
        init
        {
            field = value;
            HasDefaultOutcome = value is not null;
        }
    }

    /// <summary>How many new outcomes start a cycle, from 1 to 100,000. Default: a twentieth of the rows so far, from 50 to 5,000.</summary>
    public int? MinOutcomes { get; init; }

    /// <summary>
    /// Whether a prediction is stored before it is returned, so that a crash loses none. By default it is, but while the database is down,
    /// it is returned with a note. With true, it then fails.
    /// </summary>
    public bool? Durable { get; init; }

    /// <summary>The fraction of the outcomes that should lie between a prediction's <c>Lower</c> and <c>Upper</c>, from 0.5 to 0.99. Only for a quantity.</summary>
    public double? Interval { get; init; }

    /// <summary>Whether the probabilities of a class are calibrated on held-out rows and recent outcomes. Default false.</summary>
    public bool Calibrate { get; init; }

    internal bool HasDefaultOutcome { get; private init; }
}
