namespace OrleansMl.Contracts.Datasets.PersonalData;

/// <summary>What an import does with a column that holds personal data.</summary>
[GenerateSerializer]
[Alias("oml.PersonalDataAction")]
public enum PersonalDataAction
{
    /// <summary>Stores the values unchanged, without a warning.</summary>
    Keep = 0,

    /// <summary>Leaves the column out of the imported dataset.</summary>
    Drop = 1,

    /// <summary>Replaces each value with a keyed hash. Within a project, equal values get equal pseudonyms.</summary>
    Pseudonymize = 2,

    /// <summary>Replaces the personal data inside free text with placeholders such as <c>[email]</c>.</summary>
    Redact = 3,
}
