using System.Linq.Expressions;
using OrleansMl.Client.Typed.Lifecycle;
using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Client.Typed;

/// <summary>Options for training on your own class.</summary>
/// <typeparam name="TRow">The class.</typeparam>
public sealed record TrainingOptions<TRow>
{
    private readonly ModelKind? _kind;

    /// <summary>The kind of model. Default: trees, or a linear model if free text predicts the label better than the other properties.</summary>
    public ModelKind Kind
    {
        get => _kind ?? ModelKind.Trees;
        init => _kind = value;
    }

    /// <summary>How long <see cref="ModelKind.Auto"/> searches and trains, at least a second. Default: one minute.</summary>
    public TimeSpan? Budget { get; init; }

    /// <summary>Properties that are no inputs, such as those that are known only after the outcome. They are uploaded only if another option needs them.</summary>
    public IReadOnlyList<Expression<Func<TRow, object?>>> Ignore { get; init; } = [];

    /// <summary>
    /// Labels of the host's other models that are known at prediction time, and so are inputs. By default, the label of any other
    /// <c>AddModel</c> or <c>AddPredictor</c> of the class is left out, with the properties and windows that are computed from it.
    /// </summary>
    public IReadOnlyList<Expression<Func<TRow, object?>>> KnownLabels { get; init; } = [];

    /// <summary>Properties that are known at prediction time, and stay inputs although they look as if they were set with the outcome.</summary>
    public IReadOnlyList<Expression<Func<TRow, object?>>> Trust { get; init; } = [];

    /// <summary>Whether a label with a number type names a class instead of a quantity.</summary>
    public bool Classify { get; init; }

    /// <summary>Whether strings with free text become inputs. Default true.</summary>
    public bool UseText { get; init; } = true;

    /// <summary>The number of trees, or of epochs.</summary>
    public int? Iterations { get; init; }

    /// <summary>The learning rate.</summary>
    public double? LearningRate { get; init; }

    /// <summary>The widths of a network's hidden layers. Default: 64 and 32.</summary>
    public IReadOnlyList<int>? HiddenLayers { get; init; }

    /// <summary>The number of folds for cross-validation. Default: none.</summary>
    public int? Folds { get; init; }

    /// <summary>How rows are assigned to training, validation and test, for example by time. Default: at random.</summary>
    public SplitPolicy? Splits { get; init; }

    /// <summary>What the errors of a bool label cost. <c>Value</c> is then true above the probability with the lowest expected cost. Default: above 0.5.</summary>
    public ErrorCosts? Costs { get; init; }

    /// <summary>The property that says how much a row counts in training, a number of at least 0. It is no input. Only for trees and linear models.</summary>
    public Expression<Func<TRow, object?>>? Weight { get; init; }

    /// <summary>The property that identifies a row, such as an order number. It is no input, and decides the row's split. With <c>AddModel</c>, set the <c>Key</c> of its own options instead.</summary>
    public Expression<Func<TRow, object?>>? Key { get; init; }

    /// <summary>
    /// The property that says when a row happened, for <see cref="Windows"/> and to find the rows whose labels are still arriving. The model
    /// reads only its cycles, such as the weekday and the hour.
    /// </summary>
    public Expression<Func<TRow, object?>>? Time { get; init; }

    /// <summary>The property that says when a row's label became known, and is null until then. It needs <see cref="Time"/>, and is no input.</summary>
    public Expression<Func<TRow, object?>>? KnownAt { get; init; }

    /// <summary>
    /// Inputs that summarize earlier rows. They need <see cref="Key"/> and <see cref="Time"/>. The training rows are their history, and each row
    /// that the trained predictor predicts is added once. Outside a silo, training then needs the role operator.
    /// </summary>
    public IReadOnlyList<WindowFeature<TRow>> Windows { get; init; } = [];

    /// <summary>The dataset that gets the rows as its next version. Default: the model's name.</summary>
    public string? Dataset { get; init; }

    /// <summary>Whether to call <see cref="OrleansMlContext.TrackOutcomesAsync"/> after training. Default true.</summary>
    public bool TrackOutcomes { get; init; } = true;

    /// <summary>Whether a new version goes live even if it is worse than the served one. Default false.</summary>
    public bool AlwaysPromote { get; init; }

    /// <summary>Further top-level keys of the training configuration, or of the search for <see cref="ModelKind.Auto"/>. Each one replaces the key that these options would generate.</summary>
    public string? Yaml { get; init; }

    /// <summary>The properties that are uploaded even if they are no inputs.</summary>
    internal IReadOnlyList<Expression<Func<TRow, object?>>> Keep { get; init; } = [];

    /// <summary>The label of a row that has none after a waiting time.</summary>
    internal (TimeSpan Wait, string Label)? DefaultOutcome { get; init; }

    /// <summary>The version of the label's meaning.</summary>
    internal int LabelVersion { get; init; } = 1;

    /// <summary>The labels of the host's models; null for those that the context knows.</summary>
    internal IReadOnlyList<RegisteredLabel>? OtherLabels { get; init; }

    /// <summary>Returns the prediction of the serving rule, which is uploaded with each row so that the version can be compared with it.</summary>
    internal Func<TRow, string?>? Rule { get; init; }

    internal bool HasKind => _kind is not null;
}
