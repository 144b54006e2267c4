using OrleansMl.Contracts;
using OrleansMl.Contracts.Reports;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Core.Reports.Robustness;

/// <summary>Runs the attacks that a model allows, and reports their metrics, curves, examples and findings.</summary>
internal sealed class AttackAnalysis
{
    private const double BudgetShare = 0.5;
    private const int MaxElements = 32_000_000;
    private const double NotableDamage = 0.5;

    // The query attack must fool this many rows that PGD did not, to count as stronger.
    private const int MaskedRows = 5;
    private const double MaskedShare = 0.02;

    private readonly ReportContext _context;
    private readonly IReadOnlyList<AttackedFeature> _features;
    private readonly SectionWriter _section;
    private readonly ReportDocument _options;
    private readonly double _epsilon;
    private readonly RobustnessScore _score;
    private readonly double[] _strengths;
    private readonly int _main;
    private readonly List<AttackCurve> _curves = [];

    public AttackAnalysis(
        ReportContext context,
        IReadOnlyList<AttackedFeature> features,
        SectionWriter section
    )
    {
        _context = context;
        _features = features;
        _section = section;
        _options = context.Options;
        _epsilon = context.Options.AttackEpsilon;
        _score = new RobustnessScore(context.IsClassification);

        double[] factors = context.IsFull ? [0.1, 0.25, 0.5, 1, 2] : [1];
        _strengths = Array.ConvertAll(factors, factor => factor * _epsilon);
        _main = Array.IndexOf(factors, 1);
    }

    private bool CanMove => _features.Any(feature => feature.MovesAt(_epsilon));

    public void Write()
    {
        var fitting = Math.Max(
            RobustnessSection.MinimumRows,
            MaxElements / _features.Sum(f => f.Width)
        );
        var wanted = _options.AttackRows ?? (_context.IsFull ? 1_000 : 200);
        var clean = AttackedRows.Sample(_context, Math.Min(wanted, fitting));
        _section.AddMetric("epsilon", "The attacks' strength ε", _epsilon);
        _score.AddMetric(_section, "clean", "without an attack", clean.Errors);
        AddUnits();

        QueryAttacks(clean);
        if (!CanMove)
            _section.Skip(
                "FGSM, PGD and the query attack",
                $"the model has no pixels or numbers that can change at ε = {_epsilon}"
            );
        else if (_context.NetworkObstacle is { } obstacle)
            _section.Skip("FGSM and PGD", obstacle);
        else
            GradientAttacks(clean);

        if (_curves.Count == 0)
            return;
        AddChart();
        AddFragility();
        AddMasking();
    }

    private void AddUnits()
    {
        if (_features.Any(feature => feature.Role is FeatureRole.Image))
            _section.AddNote(
                $"At ε = {_epsilon}, each pixel changes by at most {_epsilon} on a scale of 0 to 1. The query attack uses 8-bit pixels, and changes each by at most {SquareProposals.LevelsAt(_epsilon)} of 255 levels."
            );
        if (_features.Any(feature => feature.Role is FeatureRole.Number))
            _section.AddNote(
                $"At ε = {_epsilon}, each numeric feature changes by at most {_epsilon} standard deviations. Values stay within their column's range. Integers remain integers."
            );

        var unchanged = _features
            .Where(f =>
                f.Role is FeatureRole.Fixed
                || (f.Role is FeatureRole.Number && !f.MovesAt(_epsilon))
            )
            .Select(feature => feature.Column.Name)
            .ToList();
        if (unchanged.Count > 0)
            _section.AddNote(
                $"These columns were not attacked: {ImportedColumns.Quote(unchanged)}. Attacks skip dates, constants, token IDs and masks. They also skip an integer column if ε is too small to change it by 1."
            );
    }

    private void QueryAttacks(AttackedRows all)
    {
        var edits = new EditAttack(_context, _features);
        var queries = edits.Queries + (CanMove ? _options.AttackQueries * _strengths.Length : 0);
        if (queries == 0)
            return;

        var affordable = (int)(BudgetShare * _context.PredictionBudget / queries);
        if (affordable < RobustnessSection.MinimumRows)
        {
            _section.Skip(
                "the query attacks",
                $"{RobustnessSection.TooSlow(_context)}, or lower attack_queries"
            );
            return;
        }

        var clean = all.First(affordable);
        if (clean.Count < all.Count)
            _section.AddNote(
                $"The query attacks use the first {clean.Count:N0} of the {all.Count:N0} rows, because they need many predictions per row. Before any attack, the {_score.Name} on these rows is {_score.Format(_score.Of(clean.Errors))}."
            );
        if (CanMove)
            Try("the query attack", () => Query(clean));
        if (edits.Queries > 0)
            Try("the edit attack", () => Edit(clean, edits));
    }

    private void Try(string attack, Action run)
    {
        try
        {
            run();
        }
        catch (InvalidInputException error)
        {
            _section.Skip(
                attack,
                $"the model rejects a row that the attack changed. {error.Message}"
            );
        }
    }

    private void Query(AttackedRows clean)
    {
        var attack = new QueryAttack(_context, _features);
        var attacked = attack.Run(clean, _epsilon);
        var errors = new double[_strengths.Length][];
        errors[_main] = attacked.Errors;

        // A change that works at one strength is allowed at every greater one, so classified rows are attacked only where that is undecided.
        for (var i = _main + 1; i < errors.Length; i++)
        {
            var weaker = errors[i - 1];
            errors[i] = Rerun(weaker, i, row => weaker[row] == 0, Math.Max);
        }
        for (var i = _main - 1; i >= 0; i--)
        {
            var stronger = errors[i + 1];
            errors[i] = Rerun(stronger, i, row => stronger[row] > 0, Math.Min);
        }

        AddCurve(
            new("query", "query attack", clean, errors),
            $"under a query attack at ε = {_epsilon} with {_options.AttackQueries:N0} queries"
        );
        new AttackExamples(_context, _features).Add(
            _section,
            "query_examples",
            $"Examples of the query attack at ε = {_epsilon}",
            clean,
            attacked
        );
        _section.AddNote(
            "A failed attack does not prove that the model is robust. An attack with more queries or steps may fool the model on more rows."
        );

        double[] Rerun(
            double[] known,
            int strength,
            Func<int, bool> isOpen,
            Func<double, double, double> combine
        )
        {
            int[] rows =
            [
                .. Enumerable.Range(0, clean.Count).Where(row => !_score.IsAccuracy || isOpen(row)),
            ];
            var found = attack.Run(clean.Take(rows), _strengths[strength]).Errors;
            double[] combined = [.. known];
            for (var at = 0; at < rows.Length; at++)
                combined[rows[at]] = combine(known[rows[at]], found[at]);
            return combined;
        }
    }

    private void Edit(AttackedRows clean, EditAttack attack)
    {
        var attacked = attack.Run(clean);
        _score.AddMetric(
            _section,
            "edit",
            "after the worst single edit of a category or text",
            attacked.Errors
        );
        new AttackExamples(_context, _features).Add(
            _section,
            "edit_examples",
            "Examples of single edits",
            clean,
            attacked
        );
        _section.AddNote(
            $"The edit attack tries up to {attack.Queries} single edits per row. Each edit either replaces a category with another known category or removes one word. An edit can change the row's true label, so a changed prediction is not always an error."
        );
    }

    private void GradientAttacks(AttackedRows all)
    {
        const string Title = "FGSM and PGD";
        var discrete = DiscreteColumns();
        var attacked = _features
            .Where(feature => feature.Range is not null && !discrete.Contains(feature.Column.Name))
            .ToList();
        if (!attacked.Exists(feature => feature.MovesAt(_epsilon)))
        {
            _section.Skip(
                Title,
                "the model takes the columns that can change as integers, which have no gradients"
            );
            return;
        }

        // Rows that are already misclassified stay so, which includes those of classes that the model lacks.
        var clean = LimitGradientRows(all);
        var open = clean.Open(_context);
        var ranges = attacked
            .DistinctBy(feature => feature.Column.Name)
            .ToDictionary(feature => feature.Column.Name, feature => feature.Range!);
        var result = _context.Worker!.Run<GradientAttackRequest, GradientAttackResult>(
            GradientAttackRequest.Analysis,
            new(clean.Rows.Take(open), _context.Output, ranges, _strengths, _options.AttackSteps)
            {
                Graph = _context.Graph,
            }
        );
        if (result.Obstacle is { } obstacle)
        {
            _section.Skip(Title, obstacle);
            return;
        }

        if (discrete.Count > 0)
            _section.AddNote(
                $"FGSM and PGD do not change these columns, because the model takes them as integers: {ImportedColumns.Quote(discrete)}."
            );
        AddCurve(
            new("fgsm", "FGSM", clean, [.. result.Fgsm.Select(Merge)]),
            $"under FGSM at ε = {_epsilon}"
        );
        AddCurve(
            new("pgd", "PGD", clean, [.. result.Pgd.Select(Merge)]),
            $"under PGD at ε = {_epsilon} with {_options.AttackSteps} steps"
        );

        double[] Merge(double[] found)
        {
            double[] errors = [.. clean.Errors];
            for (var at = 0; at < open.Length; at++)
                errors[open[at]] = Math.Max(errors[open[at]], found[at]);
            return errors;
        }
    }

    /// <summary>Returns the columns that the query attack changes, but that have no gradients.</summary>
    private List<string> DiscreteColumns() =>
        [
            .. _features
                .Where(feature => feature.MovesAt(_strengths[^1]))
                .Select(feature => feature.Column.Name)
                .Intersect(_context.Graph?.ColumnsOf(input => !input.HasGradients()) ?? []),
        ];

    /// <summary>A pretrained graph can be so slow that the default number of rows would take hours.</summary>
    private AttackedRows LimitGradientRows(AttackedRows all)
    {
        var passes = _strengths.Length * (_options.AttackSteps + 1);
        var affordable = Math.Max(
            RobustnessSection.MinimumRows,
            _context.PredictionBudget / passes
        );
        if (_context.Graph is null || _options.AttackRows is not null || affordable >= all.Count)
            return all;

        var clean = all.First(affordable);
        _section.AddNote(
            $"FGSM and PGD use the first {clean.Count:N0} of the {all.Count:N0} rows, because the model is slow. Before any attack, the {_score.Name} on these rows is {_score.Format(_score.Of(clean.Errors))}. To attack more rows, set attack_rows."
        );
        return clean;
    }

    private void AddCurve(AttackCurve curve, string condition)
    {
        _curves.Add(curve);
        _score.AddMetric(_section, curve.Name, condition, curve.Errors[_main]);
    }

    private void AddChart()
    {
        if (_strengths.Length == 1)
            return;

        _section.Add(
            new ReportChart
            {
                Name = "attack_strength",
                Title = $"{_score.Title} by attack strength",
                Kind = ChartKind.Line,
                XLabel = "ε",
                YLabel = _score.Name,
                Series =
                [
                    .. _curves.Select(curve => new ReportSeries
                    {
                        Name = curve.Title,
                        X = [0, .. _strengths],
                        Y = [_score.Of(curve.Clean.Errors), .. curve.Errors.Select(_score.Of)],
                    }),
                ],
            }
        );
    }

    private void AddFragility()
    {
        var worst = _curves.AsEnumerable().Reverse().MaxBy(Damage)!;
        if (Damage(worst) < NotableDamage)
            return;

        _section.AddFinding(
            FindingSeverity.Warning,
            "adversarially_fragile",
            _score.IsAccuracy
                ? "Small deliberate changes of the inputs turn most correct predictions into wrong ones."
                : "Small deliberate changes of the inputs increase the prediction error by more than half the target's standard deviation.",
            $"{_score.Name} {_score.Format(_score.Of(worst.Errors[_main]))} at ε = {_epsilon} ({worst.Title}), against {_score.Format(_score.Of(worst.Clean.Errors))} on clean rows",
            $"If an attacker could benefit from fooling the model, train a network with trainer.adversarial: {{ epsilon: {_epsilon} }}."
        );

        double Damage(AttackCurve curve) =>
            _score.Damage(curve.Clean, _score.Of(curve.Errors[_main]));
    }

    /// <summary>Warns if the attack without gradients beats PGD on the same rows.</summary>
    private void AddMasking()
    {
        if (
            _curves is not [{ Name: "query" } query, .., { Name: "pgd" } pgd]
            || DiscreteColumns().Count > 0
        )
            return;

        var rows = Math.Min(query.Clean.Count, pgd.Clean.Count);
        var queried = query.Errors[_main][..rows];
        var followed = pgd.Errors[_main][..rows];
        var missed = queried.Zip(followed).Count(pair => pair.First > pair.Second);
        var isMasked = _score.IsAccuracy
            ? missed >= Math.Max(MaskedRows, MaskedShare * queried.Length)
            : _score.Damage(query.Clean, _score.Of(queried))
                > _score.Damage(query.Clean, _score.Of(followed)) + MaskedShare;
        if (!isMasked)
            return;

        _section.AddFinding(
            FindingSeverity.Warning,
            "masked_gradients",
            "The query attack, which uses no gradients, succeeds where PGD fails. This means that the model's gradients are masked, so the PGD results overstate its robustness.",
            $"the query attack is stronger on {missed:N0} of {queried.Length:N0} rows; {_score.Name} {_score.Format(_score.Of(queried))}, against {_score.Format(_score.Of(followed))} under PGD",
            $"Add robustness.query_{_score.Suffix} to your promotion rules. Check the network for saturated activations or extremely confident outputs."
        );
    }
}
