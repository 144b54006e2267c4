using OrleansMl.Contracts.Reports;

namespace OrleansMl.Core.Reports.Explanations;

/// <summary>Shows the integrated gradients of single tokens.</summary>
internal static class TokenAttributions
{
    private const int TokensPerRow = 5;

    /// <summary>Adds the strongest tokens of each row as a table, and all tokens for export. A model without tokens gets neither.</summary>
    public static void Write(
        ReportContext context,
        GradientRequest request,
        GradientResult result,
        SectionWriter section
    )
    {
        var tokens = result
            .Rows.SelectMany(
                (row, i) =>
                    row.Tokens.SelectMany(column =>
                        column.Value.Select(
                            (value, position) => new Token(i, column.Key, position, value)
                        )
                    )
            )
            .ToList();
        if (tokens.Count == 0)
            return;

        var all = new ReportTable
        {
            Name = "token_attributions",
            Title = "Integrated gradients per token",
            Columns =
            [
                "row_number",
                "explained_class",
                "column",
                "position",
                "token_id",
                "integrated_gradients",
            ],
            Rows = [.. tokens.Select(Cells)],
        };
        var strongest = tokens
            .GroupBy(token => token.Row)
            .SelectMany(row =>
                row.OrderByDescending(token => Math.Abs(token.Value)).Take(TokensPerRow)
            );

        section.AddData(all);
        section.Add(
            all with
            {
                Name = "top_tokens",
                Title = "Most influential tokens",
                Description =
                    "A token's attribution is the sum over its embedding. A positive value raises the explained score.",
                Rows = [.. strongest.Select(Cells)],
            }
        );

        ReportCell[] Cells(Token token)
        {
            var rows = request.Rows;
            var column = request.Rows.IndexOf(token.Column);
            var element = (token.Row * ColumnRows.WidthOf(rows.Schema[column])) + token.Position;
            return
            [
                (double)rows.RowNumbers[token.Row],
                context.Classes.ElementAtOrDefault(request.Classes[token.Row]),
                token.Column,
                token.Position,
                (double)rows.Columns[column].Vectors![element],
                token.Value,
            ];
        }
    }

    private readonly record struct Token(int Row, string Column, int Position, double Value);
}
