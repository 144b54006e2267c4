using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.PersonalData;

namespace OrleansMl.Core.Datasets.PersonalData;

/// <summary>The rules that keep original and protected values from being mixed in one dataset version.</summary>
public static class PersonalDataChecks
{
    /// <summary>Checks an import's actions against the columns of its files, its splits and the version that it appends to.</summary>
    /// <exception cref="InvalidInputException">An action cannot be applied.</exception>
    public static void Check(DatasetImportRequest request, IReadOnlyList<DatasetColumn> source)
    {
        ArgumentNullException.ThrowIfNull(request);
        ArgumentNullException.ThrowIfNull(source);
        var plan = request.PersonalData;
        if (plan.Named.Except(source.Select(column => column.Name)).FirstOrDefault() is { } absent)
            throw new InvalidInputException(
                $"Cannot {PersonalDataPlan.Verb(plan.Actions[absent])} column '{absent}', which was not found. Available columns: {string.Join(", ", source.Select(column => $"'{column.Name}'"))}."
            );

        foreach (var column in source)
        {
            if (plan.ActionOf(column.Name) is not { } action)
                continue;
            if (FindProblem(request, column, action) is { } problem)
                throw new InvalidInputException(
                    $"Cannot {PersonalDataPlan.Verb(action)} column '{column.Name}': {problem}"
                );
        }
    }

    /// <summary>Rejects a commit that would store a column against the action that its dataset remembers.</summary>
    /// <exception cref="InvalidInputException">The commit's rows were not protected.</exception>
    public static void CheckCommit(
        string dataset,
        DatasetCommit commit,
        IReadOnlyDictionary<string, PersonalDataAction>? remembered
    )
    {
        ArgumentNullException.ThrowIfNull(commit);

        // A revision has no new rows, and a version derived from other datasets is as protected as they are.
        if (commit.Revision is not null || commit is { AppendTo: null, PersonalData: null })
            return;

        foreach (var name in commit.Schema.Select(column => column.Name))
        {
            var action = remembered?.GetValueOrDefault(name);
            if (PersonalDataPlan.Protects(action) && ActionOf(commit.PersonalData, name) is null)
                throw new InvalidInputException(
                    $"Dataset '{dataset}' requires the action '{PersonalDataPlan.Verb(action!.Value)}' for the personal data in column '{name}', but the new rows were not protected this way. Add the rows through an import, which protects the column automatically."
                );
        }
    }

    /// <summary>Rejects a version that would combine the rows of versions that protect a column differently.</summary>
    /// <exception cref="ConflictException">Two of the versions differ.</exception>
    public static void CheckCombination(IReadOnlyList<DatasetManifest> versions)
    {
        ArgumentNullException.ThrowIfNull(versions);
        foreach (var other in versions.Skip(1))
        foreach (var name in other.Schema.Select(column => column.Name))
        {
            var first = FormOf(versions[0], name);
            var second = FormOf(other, name);
            if (first != second)
                throw new ConflictException(
                    $"Cannot combine the rows of {versions[0].Id} and {other.Id}, because they protect the personal data in column '{name}' differently. The first version stores {first} values, and the second stores {second} values. Import the rows again with the same protection."
                );
        }
    }

    private static string? FindProblem(
        DatasetImportRequest request,
        DatasetColumn column,
        PersonalDataAction action
    )
    {
        var name = column.Name;
        var splits = request.Splits;
        if (
            request.AppendTo is { } parent
            && parent.Schema.Any(stored => stored.Name == name)
            && FormOf(parent, name) != FormOf(action)
        )
            return $"the existing rows of {parent.Id} have {FormOf(parent, name)} values in this column. To change how the column is protected, import all rows again instead of appending.";

        if (action is PersonalDataAction.Keep)
            return null;
        if (name == splits.Time || name == splits.Column)
            return "the splits are based on its values. Split by another column, or store this column unchanged.";
        if (action is PersonalDataAction.Drop)
            return name == splits.Group || name == splits.StratifyBy || name == splits.Key
                ? "the splits are based on its values. Pseudonymize it instead."
                : null;

        var kind = request.ColumnKinds.GetValueOrDefault(name, column.Kind);
        return kind is ColumnKind.Text
            ? null
            : $"expected a column that can be read as text, got the kind {kind}. Drop the column, or import it without overriding its kind.";
    }

    private static PersonalDataAction? ActionOf(
        IReadOnlyList<PersonalColumn>? columns,
        string name
    ) => columns?.FirstOrDefault(column => column.Column == name)?.Action;

    private static string FormOf(DatasetManifest version, string column) =>
        FormOf(ActionOf(version.PersonalData, column));

    private static string FormOf(PersonalDataAction? action) =>
        action switch
        {
            PersonalDataAction.Drop => "no",
            PersonalDataAction.Pseudonymize => "pseudonymized",
            PersonalDataAction.Redact => "redacted",
            _ => "original",
        };
}
