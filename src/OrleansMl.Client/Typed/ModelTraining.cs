using System.Net;
using OrleansMl.Client.Rows;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Training;

namespace OrleansMl.Client.Typed;

/// <summary>Imports objects of one class, and trains a model on them.</summary>
internal sealed class ModelTraining<TRow>(
    IClusterCalls cluster,
    string model,
    RowMember label,
    TrainingOptions<TRow> options
)
{
    /// <summary>What the import and the run left out or warn about.</summary>
    public List<string> Notes { get; } = [];

    /// <summary>The warnings among <see cref="Notes"/>.</summary>
    public List<string> Warnings { get; } = [];

    public async Task<TrainingRunSnapshot> RunAsync(
        IAsyncEnumerable<TRow> rows,
        CancellationToken cancellationToken
    )
    {
        var dataset = options.Dataset ?? model;
        var columns = ChooseColumns();

        // Wrong options must fail before the query runs.
        TrainingDocument.ForTraining(model, dataset, label, options);
        var import = new DatasetImportOptions
        {
            Splits = options.Splits,
            ColumnKinds = columns
                .Where(column => column.Kind is not ColumnKind.Vector)
                .ToDictionary(column => column.Column, column => column.Kind!.Value),
        };
        var data = await cluster.ImportAsync(
            dataset,
            rows.Select(row => RowType.Write(row, columns)),
            import,
            cancellationToken
        );
        Notes.AddRange(data.Reading);

        var id = $"{CommandId.New(TimeProvider.System)}".ToLowerInvariant();
        await cluster.SubmitAsync(
            id,
            TrainingDocument.ForTraining(model, $"{data.Id}", label, options),
            cancellationToken
        );
        var run = await cluster.WaitAsync(id, cancellationToken);
        if (run.Phase is not TrainingRunPhase.Succeeded)
            throw new OrleansMlException(
                HttpStatusCode.OK,
                OrleansMlErrorCodes.TaskFailed,
                $"The run '{id}' of the model '{model}' ended as {run.Phase}. {run.Error}".TrimEnd()
            );

        Warnings.AddRange(run.Warnings?.Select(warning => warning.Message) ?? []);
        Notes.AddRange(run.Notes.Union(Warnings));
        return run;
    }

    private List<RowMember> ChooseColumns()
    {
        var ignored = options
            .Ignore.Select(selector => RowType.Select(selector).Column)
            .ToHashSet();
        if (ignored.Contains(label.Column))
            throw new InvalidInputException(
                $"{label.Place} is the label, so it cannot be ignored."
            );

        List<RowMember> columns = [];
        foreach (
            var member in RowType
                .MembersOf(typeof(TRow))
                .Where(member => !ignored.Contains(member.Column))
        )
        {
            if (member.Kind is null)
                Notes.Add(
                    $"{member.Place} is left out, because its type {member.Type.Name} cannot be a column."
                );
            else if (member.IsKey && member.Column != label.Column)
                Notes.Add($"{member.Place} is left out, because it is the key.");
            else
                columns.Add(member);
        }
        return columns;
    }
}
