namespace OrleansMl.Core.Documents;

/// <summary>Keys that make up something else, which the property above them holds.</summary>
internal interface IConvertibleSection
{
    /// <summary>Makes it.</summary>
    object Make();
}
