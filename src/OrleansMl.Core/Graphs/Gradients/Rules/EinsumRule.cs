using OrleansMl.Core.Graphs.Ir;
using static OrleansMl.Core.Graphs.GraphWriter;

namespace OrleansMl.Core.Graphs.Gradients.Rules;

/// <summary>The gradient of an Einsum operand is another Einsum, in which that operand and the result change places.</summary>
internal static class EinsumRule
{
    private const string Ellipsis = "...";
    private const string Letters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";

    public static bool HasDiagonal(NodeProto node) =>
        SidesOf(node)[0]
            .Split(',')
            .Any(term =>
                term.Where(char.IsLetter).CountBy(letter => letter).Any(pair => pair.Value > 1)
            );

    public static Symbol[] Differentiate(ForwardNode op)
    {
        var (terms, result) = Parse(op);
        var sizes = terms
            .SelectMany((term, i) => term.Zip(op.SampleShape(i)))
            .ToLookup(pair => pair.First, pair => pair.Second);
        return [.. terms.Select(GradientOf)];

        Symbol GradientOf(string term, int input)
        {
            var others = op.Inputs.Where(i => i != input).ToList();
            var sources = string.Join(',', others.Select(i => terms[i]).Prepend(result));
            var gradient =
                sources.Length == 0
                    ? op.Gradient
                    : op.Gradient.Apply(
                        "Einsum",
                        [
                            .. others.Select(i => op[i]),
                            Text(
                                "equation",
                                $"{sources}->{string.Concat(term.Where(sources.Contains))}"
                            ),
                        ]
                    );

            // An index that no other term has was summed over.
            long[] summed =
            [
                .. ForwardNode
                    .Axes(0, term.Length)
                    .Where(axis => !sources.Contains(term[(int)axis], StringComparison.Ordinal)),
            ];
            return op.Unbroadcast(
                input,
                gradient.Unsqueeze(summed).Apply("Expand", op.Shape(input)),
                [.. term.Select(letter => sizes[letter].Max())]
            );
        }
    }

    private static string[] SidesOf(NodeProto node) =>
        (node.Find("equation")?.S.ToStringUtf8() ?? "")
            .Replace(" ", "", StringComparison.Ordinal)
            .Split("->");

    /// <summary>Returns the equation with an explicit result, and with unused letters in place of each ellipsis.</summary>
    private static (string[] Terms, string Result) Parse(ForwardNode op)
    {
        var sides = SidesOf(op.Node);
        var unused = string.Concat(Letters.Except(sides[0]).Reverse());
        var result = sides is [_, var given]
            ? given
            : Ellipsis
                + string.Concat(
                    sides[0]
                        .Where(char.IsLetter)
                        .CountBy(letter => letter)
                        .Where(pair => pair.Value == 1)
                        .Select(pair => pair.Key)
                        .Order()
                );
        return (
            [.. sides[0].Split(',').Select((term, i) => Expand(term, op.Rank(i)))],
            Expand(result, op.SampleOutputShape.Length)
        );

        string Expand(string term, int rank) =>
            term.Replace(
                Ellipsis,
                unused[^(rank - term.Count(char.IsLetter))..],
                StringComparison.Ordinal
            );
    }
}
