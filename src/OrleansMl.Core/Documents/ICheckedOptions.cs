namespace OrleansMl.Core.Documents;

/// <summary>Options with constraints that a range cannot express, such as those between keys.</summary>
public interface ICheckedOptions
{
    /// <summary>Returns errors other than range violations, each with the option's name, the expected value and the actual value.</summary>
    IEnumerable<string> Problems();
}
