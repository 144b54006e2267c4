namespace OrleansMl.Core.Documents;

/// <summary>Options that need more than range checks, for example because one setting depends on another.</summary>
public interface ICheckedOptions
{
    /// <summary>Returns the errors in these options. Ranges are checked separately. Each error gives the option's name, the expected value and the actual value.</summary>
    IEnumerable<string> Problems();
}
