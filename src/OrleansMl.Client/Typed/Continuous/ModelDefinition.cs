using System.Linq.Expressions;
using System.Text.Json;
using OrleansMl.Client.Rows;
using OrleansMl.Client.Typed.Lifecycle;
using OrleansMl.Client.Typed.Routing;
using OrleansMl.Client.Typed.Rules;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving.Retraining;
using static System.FormattableString;

namespace OrleansMl.Client.Typed.Continuous;

/// <summary>The checked arguments of <c>AddModel</c>.</summary>
internal sealed class ModelDefinition<TRow, TLabel>
{
    private const int MaxKept = 20;
    private const int MaxListed = 1_000;
    private const int MaxOutcomes = 100_000;
    private const int MaxWaitDays = 400;
    private const double MinInterval = 0.5;
    private const double MaxInterval = 0.99;

    /// <exception cref="InvalidInputException">The name, the label or an option is invalid.</exception>
    public ModelDefinition(
        string name,
        Expression<Func<TRow, TLabel>> label,
        ModelOptions<TRow, TLabel> options
    )
    {
        Name = OrleansMlContext.RequireName(name, "model");
        Selector = label;
        Label = SelectLabel(label, options.LabelVersion);
        RowClass = Fingerprints.OfClass(typeof(TRow), Label);
        Training = options.Training with
        {
            Key = options.Key ?? options.Training.Key,
            Keep = options.Keep,
            LabelVersion = options.LabelVersion,
        };

        Columns = new TrainingColumns<TRow>(Label, Training);
        Fingerprint = Fingerprints.Of(
            JsonSerializer.Serialize(
                Columns.Import with
                {
                    ColumnKinds = new SortedDictionary<string, ColumnKind>(
                        Columns.Import.ColumnKinds!.ToDictionary(),
                        StringComparer.Ordinal
                    ),
                },
                ContractsJson.Options
            ),
            TrainingDocument.ForTraining(name, Training.Dataset ?? name, Label, Columns)
        );

        Check(options);
        Rule = options.Rule is { } rule ? new(rule, IsQuantity) : null;
        RoutingKey = RowRouting<TRow>.Select(options.RoutingKey, Label) ?? Columns.Roles.Key;
        Policy = new()
        {
            Key = Columns.Roles.Key?.Column,
            Keep = Columns.Roles.Kept.Select(member => member.Column).ToArray(),
            WaitSeconds = (int?)options.Wait?.TotalSeconds,
            DefaultOutcome =
                !options.HasDefaultOutcome ? null
                : IsQuantity ? Cells.ToText(Cells.ToNumber(options.DefaultOutcome!))
                : Cells.ToCategory(options.DefaultOutcome!),
            MinOutcomes = options.MinOutcomes,
            Durable = options.Durable,
            Interval = options.Interval,
            Calibrate = options.Calibrate,
            HasRule = Rule is not null,
            CandidateInputs = ListCandidates(),
            Classes = Label.Type.IsEnum
                ? Enum.GetValues(Label.Type)
                    .Cast<object>()
                    .Select(Cells.ToText)
                    .Distinct()
                    .Take(MaxListed)
                    .ToArray()
                : null,
        };

        // These are settings of the loop, so they are no part of the fingerprint, and changing them does not train again.
        if (Policy.DefaultOutcome is { } outcome)
            Training = Training with { DefaultOutcome = (options.Wait!.Value, outcome) };

        // By the key, the loop recognizes its outcomes among a later training's rows. Inputs that Yaml chooses would not leave it out.
        if (
            Training.Key is { } key
            && JoinedViews.ValueOf(Training.Yaml, "input_features").Length == 0
            && JoinedViews.ValueOf(Training.Yaml, "except").Length == 0
        )
            Training = Training with { Keep = [.. Training.Keep, key] };
    }

    public string Name { get; }

    public Expression<Func<TRow, TLabel>> Selector { get; }

    public RowMember Label { get; }

    public TrainingOptions<TRow> Training { get; }

    public TrainingColumns<TRow> Columns { get; }

    public RetrainingPolicy Policy { get; }

    public ApplicationRule<TRow, TLabel>? Rule { get; }

    public RowMember? RoutingKey { get; }

    public string RowClass { get; }

    /// <summary>A hash of everything but the rows that decides what is trained.</summary>
    public string Fingerprint { get; }

    public bool IsCalibrated => Policy is { Calibrate: true } or { Interval: not null };

    private bool IsQuantity =>
        Label.Kind is ColumnKind.Number or ColumnKind.Integer
        && !TrainingDocument.HasClasses(Label, Training);

    private static RowMember SelectLabel(LambdaExpression selector, int version)
    {
        if (version < 1)
            throw new InvalidInputException(
                Invariant($"LabelVersion: expected at least 1, got {version}.")
            );

        var label = RowType.Select(selector).At(version);
        return
            RowType
                .FlatMembersOf(typeof(TRow))
                .FirstOrDefault(each => each.Column == label.Column && each.Name != label.Name)
                is { Kind: not null } other
            ? throw new InvalidInputException(
                $"LabelVersion: this version of {label.Place} needs the column '{label.Column}', which {other.Place} has. Choose another number."
            )
            : label;
    }

    /// <summary>Describes the model for a cluster that has none of its rows. A search needs rows, so default settings take its place.</summary>
    public RuleRegistration DescribeRule()
    {
        var options =
            Training.Kind is ModelKind.Auto
                ? Training with
                {
                    Kind = ModelKind.Trees,
                    Budget = null,
                    Yaml = null,
                }
                : Training;
        var columns = new TrainingColumns<TRow>(Label, options);
        var document = TrainingDocument.ForTraining(Name, options.Dataset ?? Name, Label, columns);
        return new()
        {
            Config = $"{document.TrimEnd()}\nrow_class: \"{RowClass}\"\n",
            Columns = columns.Members.ToDictionary(
                member => member.Column,
                member => member.Kind!.Value
            ),
        };
    }

    // The keys and the time of windows are among them, because a window that the champion has dropped is still looked up.
    private string[] ListCandidates() =>
        Columns
            .Members.Where(member =>
                member.Kind is not ColumnKind.Vector
                && member.Name != Label.Name
                && member.Name != Columns.Roles.KnownAt?.Name
                && member.Name != Columns.Roles.Weight?.Name
                && !Columns.Excluded.Contains(member.Column)
            )
            .Concat(
                Columns.Windows is { } plan
                    ? [plan.Time, .. plan.Windows.Select(window => window.By)]
                    : []
            )
            .Select(member => member.Column)
            .Distinct()
            .Take(MaxListed)
            .ToArray();

    private void Check(ModelOptions<TRow, TLabel> options)
    {
        var problem = options switch
        {
            { Key: { } own, Training.Key: { } other }
                when RowType.Select(own).Name != RowType.Select(other).Name =>
                $"Key and Training.Key: expected the same property, got {RowType.Select(own).Place} and {RowType.Select(other).Place}.",
            { Keep.Count: > MaxKept } => Invariant(
                $"Keep: expected at most {MaxKept} properties, got {options.Keep.Count}."
            ),
            { Wait: { } wait } when wait.TotalSeconds < 1 || wait.TotalDays > MaxWaitDays =>
                Invariant($"Wait: expected a second to {MaxWaitDays} days, got {wait}."),
            { MinOutcomes: < 1 or > MaxOutcomes } => Invariant(
                $"MinOutcomes: expected 1 to {MaxOutcomes:N0}, got {options.MinOutcomes}."
            ),
            { HasDefaultOutcome: true, Wait: null } =>
                "DefaultOutcome needs Wait, the time after which a prediction gets that outcome.",
            { Interval: not (null or (>= MinInterval and <= MaxInterval)) } => Invariant(
                $"Interval: expected {MinInterval} to {MaxInterval}, got {options.Interval}."
            ),
            { Interval: not null } when !IsQuantity =>
                $"Interval needs a quantity, but {Label.Place} is a class. Set Calibrate instead.",
            { Calibrate: true } when IsQuantity =>
                $"Calibrate needs a class, but {Label.Place} is a quantity. Set Interval instead.",
            { Rule.Method: { DeclaringType: not null } rule }
                when new MemberReaders(Label).Contains(rule) =>
                $"Rule: expected a function of what is known at prediction time, but it reads the label {Label.Place}.",
            { Training.TrackOutcomes: false } =>
                "Training.TrackOutcomes: expected true, because AddModel learns from outcomes. Use TrainAsync for a model that does not.",
            _ when Columns.Roles.Weight is { } weight
                    && new MemberReaders(Label).Contains(weight) =>
                $"Weight: {weight.Place} is computed from the label, but AddModel stores a row's weight at prediction time. To weight the classes, set Costs.",
            _ => null,
        };
        if (problem is not null)
            throw new InvalidInputException(problem);
    }
}
