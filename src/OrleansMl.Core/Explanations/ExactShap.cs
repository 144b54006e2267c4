using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Explanations.Scores;
using OrleansMl.Core.Inference;

namespace OrleansMl.Core.Explanations;

/// <summary>
/// Computes exact SHAP values per column for models that end in trees or a linear layer. This requires that each encoded feature is computed
/// from one column, as with scaling, imputation and one-hot encoding. Both conditions are checked on the rows themselves.
/// </summary>
/// <remarks>
/// The graph is cut before its last learned layer. The first part encodes the rows, and the layer's Shapley values have a closed form for trees
/// and for weighted sums. The features of one column act as one player. Which column a feature comes from is found by group testing, with one
/// run of the encoder for each bit of a column's number, so no operator of the graph needs to be understood.
/// </remarks>
public static class ExactShap
{
    /// <summary>The most encoded values (rows × features) that are held in memory, three times over.</summary>
    public const int MaxEncodedValues = 8_000_000;

    /// <summary>The rows whose cost is measured before the number of rows is decided.</summary>
    private const int PilotRows = 8;

    /// <summary>Returns the values; null if the model does not meet the conditions. Blocks; call it off the thread pool.</summary>
    /// <param name="models">The candidates for the model's last layer.</param>
    /// <param name="problem">The rows. If they exceed a limit, only the first ones are explained.</param>
    /// <param name="maxSteps">Limits the cost; a step takes about 10 ns.</param>
    public static ShapValues? Compute(
        IReadOnlyList<SplitModel> models,
        ShapProblem problem,
        long maxSteps,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(models);
        ArgumentNullException.ThrowIfNull(problem);
        foreach (var model in models)
        {
            var fitting = (MaxEncodedValues / model.Layer.Width) - problem.Background.Length;
            if (fitting < 1)
                continue;

            var limited = problem with { Rows = [.. problem.Rows.Take(fitting)] };
            if (Compute(model, limited, maxSteps, cancellationToken) is { } values)
                return values;
        }
        return null;
    }

    private static ShapValues? Compute(
        SplitModel model,
        ShapProblem problem,
        long maxSteps,
        CancellationToken cancellationToken
    )
    {
        int[] all = [.. problem.Rows, .. problem.Background];
        if (Encode(model, problem.Table, all, cancellationToken) is not var (encoded, players))
            return null;

        var scores = Array.ConvertAll(encoded, model.Layer.Predict);
        var served = Array.ConvertAll(all, row => problem.Served[row]);
        if (ScoreLink.Find(scores, served, problem.AreProbabilities) is not { } link)
            return null;

        var count = problem.Rows.Length;
        var elements = Array.ConvertAll(problem.Rows, problem.ElementOf);
        var values = Array.ConvertAll(elements, _ => new double[problem.Table.Features.Count]);
        var pilot = Math.Min(PilotRows, count);
        var stepsPerRow = (Attribute(0, pilot) / pilot) + 1;
        var done = (int)Math.Clamp(maxSteps / stepsPerRow, pilot, count);
        Attribute(pilot, done);

        var bases = elements
            .Distinct()
            .ToDictionary(
                element => element,
                element => scores[count..].Average(raw => link.ValueOf(raw, element))
            );
        return new ShapValues(
            model.Layer.Method,
            link.Scale,
            elements[..done],
            [.. elements[..done].Select(element => bases[element])],
            values[..done]
        );

        long Attribute(int start, int end)
        {
            var steps = 0L;
            foreach (var rows in Enumerable.Range(start, end - start).GroupBy(row => elements[row]))
            {
                var group = new EncodedRows(
                    [.. rows.Select(row => encoded[row])],
                    encoded[count..],
                    players
                );
                double[][] sums = [.. rows.Select(row => values[row])];
                foreach (var (score, sign) in link.Terms(rows.Key))
                    steps += model.Layer.Attribute(score, sign, group, sums, cancellationToken);
            }
            return steps;
        }
    }

    /// <summary>
    /// Returns the encoded rows and the column of each encoded feature. For each bit of a column's number, the columns with that bit are taken
    /// from the next row. A feature of one column then equals its own row's value throughout, or the next row's.
    /// </summary>
    private static (double[][] Encoded, int[] Players)? Encode(
        SplitModel model,
        FeatureTable table,
        int[] rows,
        CancellationToken cancellationToken
    )
    {
        try
        {
            using var encoder = model.LoadEncoder();
            var own = Run(encoder, table.Take(rows), rows.Length);
            if (own[0].Length < model.Layer.Width)
                return null;

            var players = new int[own[0].Length];
            for (var bit = 1; bit < table.Features.Count; bit <<= 1)
            {
                cancellationToken.ThrowIfCancellationRequested();
                var inputs = table.Compose(rows.Length, (row, column) =>
                    rows[(column & bit) == 0 ? row : (row + 1) % rows.Length]
                );
                if (!TryAddBit(players, bit, own, Run(encoder, inputs, rows.Length)))
                    return null;
            }
            return players.Max() < table.Features.Count ? (own, players) : null;
        }
        catch (InvalidInputException)
        {
            // The cut graph does not run alone. Sampling still works, and the result names its method.
            return null;
        }
    }

    private static bool TryAddBit(int[] players, int bit, double[][] own, double[][] mixed)
    {
        var differsFromOwn = new bool[players.Length];
        var differsFromNext = new bool[players.Length];
        for (var row = 0; row < own.Length; row++)
        {
            var next = own[(row + 1) % own.Length];
            for (var i = 0; i < players.Length; i++)
            {
                differsFromOwn[i] |= Differ(mixed[row][i], own[row][i]);
                differsFromNext[i] |= Differ(mixed[row][i], next[i]);
            }
        }

        for (var i = 0; i < players.Length; i++)
        {
            if (differsFromOwn[i] && differsFromNext[i])
                return false;
            if (differsFromOwn[i])
                players[i] |= bit;
        }
        return true;
    }

    // Vectorized operators may round a value differently in another position of a batch.
    private static bool Differ(double a, double b) =>
        !a.Equals(b) && !(Math.Abs(a - b) <= 1e-6 * Math.Min(Math.Abs(a), Math.Abs(b)));

    private static double[][] Run(
        IInferenceSession encoder,
        IReadOnlyList<InferenceTensor> inputs,
        int rows
    ) => TensorMatrix.Read(encoder.Run(inputs, [])[0], rows);
}
