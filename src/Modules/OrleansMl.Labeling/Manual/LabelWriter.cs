using System.IO.Hashing;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Labeling.Manual;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Identity;
using OrleansMl.Core.Labeling;
using OrleansMl.Core.Operations;
using OrleansMl.Labeling.Manual.Ledger;

namespace OrleansMl.Labeling.Manual;

/// <summary>Validates changes to manual labels and stores them, all or none.</summary>
internal sealed class LabelWriter(ILabelLog log, LabelLedgers ledgers, ITableReader tables)
{
    private const int MaxChanges = 10_000;
    private const int MaxCommandId = 100;

    public async Task<LabelReceipt> SetAsync(
        LabelingWorkspace workspace,
        LabelChangeRequest request,
        string annotator,
        CancellationToken cancellationToken
    )
    {
        var id = CommandId(request.CommandId);
        if (request.Changes is not { Count: >= 1 and <= MaxChanges })
            throw new InvalidInputException(
                $"changes: expected 1 to {MaxChanges} changes, got {request.Changes?.Count ?? 0}. To change more labels, import them from a file."
            );

        var edits = await ledgers.UseAsync(
            workspace.Labeling.Name,
            ledger =>
            {
                var validator = Validator(workspace, ledger.Rows.ContainsKey);
                return request
                    .Changes.Select((c, i) => ToEdit(validator, c, i, annotator))
                    .ToList();
            },
            cancellationToken
        );
        var encoded = LabelEdits.Encode(edits);
        var command = new LabelCommand(id, annotator, Hash(encoded), edits.Count, encoded, []);
        return await log.AppendAsync(workspace.Labeling.Name, command, cancellationToken);
    }

    public async Task<LabelReceipt> ImportAsync(
        LabelingWorkspace workspace,
        TableRequest request,
        LabelImportOptions options,
        CancellationToken cancellationToken
    )
    {
        var id = CommandId(options.CommandId);
        var name = workspace.Labeling.Name;

        // Parsing can take seconds, during which people keep labeling, so it does not hold the ledger.
        var absent = await ledgers.UseAsync(
            name,
            ledger => ledger.Rows.Keys.Where(row => workspace.Index.Find(row) < 0).ToHashSet(),
            cancellationToken
        );
        var (edits, notes) = await DedicatedThread.RunAsync(
            () => Read(workspace, request, options, absent, cancellationToken),
            cancellationToken
        );
        var command = await ledgers.UseAsync(
            name,
            ledger => ToCommand(id, edits, notes, ledger, options),
            cancellationToken
        );
        return await log.AppendAsync(name, command, cancellationToken);
    }

    private (IReadOnlyList<LabelEdit> Edits, List<string> Notes) Read(
        LabelingWorkspace workspace,
        TableRequest request,
        LabelImportOptions options,
        HashSet<RowId> absent,
        CancellationToken cancellationToken
    )
    {
        var labeling = workspace.Labeling;
        string[] expected = [LabelColumns.Row, options.Column ?? LabelColumns.Label];
        using var table = tables.Open(
            request with
            {
                ExpectedNames = [.. expected.Union(labeling.Key)],
            }
        );

        var validator = Validator(workspace, absent.Contains);
        var file = new LabelFile(table, labeling, workspace.Dataset.Schema, validator, options);
        var edits = file.Read(cancellationToken);
        return (edits, [.. table.Reading, .. file.Notes]);
    }

    // Leaving out what is already stored lets anyone import an export again, without growing the history.
    private static LabelCommand ToCommand(
        string id,
        IReadOnlyList<LabelEdit> edits,
        List<string> notes,
        LabelLedger ledger,
        LabelImportOptions options
    )
    {
        var changes = edits.Where(ledger.IsChangedBy).ToList();
        var other = changes.Find(edit => edit.Annotator != options.Caller).Annotator;
        if (other is not null && !options.MayImpersonate)
            throw new AccessRefusedException(
                $"Importing {options.File} would change labels attributed to '{other}', but you are '{options.Caller}'. Importing other people's labels needs the operator role. Remove the column '{LabelColumns.Annotator}' to import the labels under your own name."
            );

        if (changes.Count < edits.Count)
            notes.Add($"Labels that were already stored: {edits.Count - changes.Count}.");
        return new LabelCommand(
            id,
            options.Caller,
            Hash(LabelEdits.Encode(edits)),
            changes.Count,
            LabelEdits.Encode(changes),
            notes
        );
    }

    // A row that left the dataset can still have its labels changed or removed.
    private static LabelValidator Validator(
        LabelingWorkspace workspace,
        Func<RowId, bool> isMarked
    ) =>
        new(workspace.Labeling, workspace.Dataset.Id.ToString(), row =>
            workspace.Index.Find(row) >= 0 || isMarked(row)
        );

    private static LabelEdit ToEdit(
        LabelValidator validator,
        LabelChange? change,
        int position,
        string annotator
    )
    {
        try
        {
            if (change?.Row is null)
                throw new InvalidInputException(
                    "this entry does not specify a row. Set 'row' to the ID of the row whose label you want to change."
                );

            var row = validator.FindRow(change.Row) ?? throw validator.UnknownRow(change.Row);
            return validator.ToEdit(row, annotator, change.Action, change.Label);
        }
        catch (InvalidInputException error)
        {
            throw new InvalidInputException(
                $"Entry {position + 1} in the list of label changes: {error.Message} Nothing was changed.",
                error
            );
        }
    }

    private static string CommandId(string? id)
    {
        if (string.IsNullOrEmpty(id))
            return Guid.NewGuid().ToString("N");
        return id.Length <= MaxCommandId && !id.Any(char.IsControl)
            ? id
            : throw new InvalidInputException(
                $"commandId: expected 1 to {MaxCommandId} printable characters, got '{RowText.Shorten(id, MaxCommandId)}'."
            );
    }

    private static long Hash(byte[] edits) => (long)XxHash3.HashToUInt64(edits);
}
