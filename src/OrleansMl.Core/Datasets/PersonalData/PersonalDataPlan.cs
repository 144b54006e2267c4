using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.PersonalData;

namespace OrleansMl.Core.Datasets.PersonalData;

/// <summary>What one import does with personal data.</summary>
public sealed record PersonalDataPlan
{
    /// <summary>The action for each column. Columns of earlier imports may be absent from the files.</summary>
    public IReadOnlyDictionary<string, PersonalDataAction> Actions { get; init; } =
        new Dictionary<string, PersonalDataAction>();

    /// <summary>The columns that the caller named, which the files must have.</summary>
    public IReadOnlyList<string> Named { get; init; } = [];

    /// <summary>The action for flagged columns without one of their own; null only warns about them.</summary>
    public PersonalDataAction? ForFlagged { get; init; }

    /// <summary>The key for pseudonyms; empty unless <see cref="NeedsKey"/>.</summary>
    public ReadOnlyMemory<byte> Key { get; init; }

    /// <summary>The project that <see cref="Key"/> belongs to.</summary>
    public string? KeyProject { get; init; }

    /// <summary>Whether values are hashed as they are written, so that their pseudonyms match the dataset's stored ones.</summary>
    public bool HashesAsWritten { get; init; }

    /// <summary>Whether the import may pseudonymize a column.</summary>
    public bool NeedsKey =>
        ForFlagged is PersonalDataAction.Pseudonymize
        || Actions.Values.Contains(PersonalDataAction.Pseudonymize);

    /// <summary>Whether the import may withhold values of the files from the dataset.</summary>
    public bool ProtectsAny =>
        Protects(ForFlagged) || Actions.Values.Any(action => Protects(action));

    /// <summary>Returns whether an action keeps original values out of a dataset.</summary>
    public static bool Protects(PersonalDataAction? action) =>
        action is not (null or PersonalDataAction.Keep);

    /// <summary>Combines an import's options with the actions that the dataset remembers.</summary>
    /// <exception cref="InvalidInputException">An action is invalid.</exception>
    public static PersonalDataPlan Of(
        DatasetImportOptions options,
        IReadOnlyDictionary<string, PersonalDataAction>? remembered
    )
    {
        ArgumentNullException.ThrowIfNull(options);
        if (
            options.PersonalData is { } all
            && (all is PersonalDataAction.Redact || !Enum.IsDefined(all))
        )
            throw new InvalidInputException(
                $"personal-data: expected drop, pseudonymize or keep, got '{Verb(all)}'. To redact free-text columns, choose 'pseudonymize'."
            );

        var actions = new SortedDictionary<string, PersonalDataAction>(StringComparer.Ordinal);
        foreach (
            var (column, action) in (remembered ?? actions.ToDictionary()).Concat(
                options.PersonalColumns ?? actions.ToDictionary()
            )
        )
        {
            if (!Enum.IsDefined(action))
                throw new InvalidInputException(
                    $"Column '{column}': expected drop, pseudonymize, redact or keep, got '{Verb(action)}'."
                );
            actions[column] = action;
        }

        return new PersonalDataPlan
        {
            Actions = actions,
            Named = [.. options.PersonalColumns?.Keys ?? []],
            ForFlagged = options.PersonalData,
        };
    }

    /// <summary>Adds a column's action to those that a caller has listed so far.</summary>
    /// <exception cref="InvalidInputException">The column already has another action.</exception>
    public static IReadOnlyDictionary<string, PersonalDataAction> Add(
        IReadOnlyDictionary<string, PersonalDataAction>? actions,
        string column,
        PersonalDataAction action
    )
    {
        var all = actions?.ToDictionary() ?? [];
        if (!all.TryAdd(column, action) && all[column] != action)
            throw new InvalidInputException(
                $"Column '{column}': expected one action, got both {Verb(all[column])} and {Verb(action)}."
            );
        return all;
    }

    /// <summary>Returns an action as the options spell it.</summary>
    public static string Verb(PersonalDataAction action) => action.ToString().ToLowerInvariant();

    /// <summary>Returns a column's action; null if it has none.</summary>
    public PersonalDataAction? ActionOf(string column) =>
        Actions.TryGetValue(column, out var action) ? action : null;

    /// <summary>Returns whether a column's original values stay out of the dataset.</summary>
    public bool Protects(string column) => Protects(ActionOf(column));

    /// <summary>Returns the plan that applies <see cref="ForFlagged"/> to these flagged columns.</summary>
    public PersonalDataPlan WithFlagged(IEnumerable<PersonalColumn> flagged)
    {
        ArgumentNullException.ThrowIfNull(flagged);
        var actions = Actions.ToDictionary();
        foreach (var column in flagged)
        {
            // Hashing a whole comment would destroy it as a model input.
            var isRedacted = column.InText && ForFlagged is PersonalDataAction.Pseudonymize;
            actions[column.Column] = isRedacted ? PersonalDataAction.Redact : ForFlagged!.Value;
        }
        return this with { Actions = actions };
    }
}
