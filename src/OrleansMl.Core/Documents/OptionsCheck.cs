using Microsoft.Extensions.Options;

namespace OrleansMl.Core.Documents;

/// <summary>Fails startup with errors that name the invalid configuration keys.</summary>
/// <param name="prefix">The prefix for option names, such as <c>Section:</c>.</param>
public sealed class OptionsCheck<T>(string prefix) : IValidateOptions<T>
    where T : class
{
    /// <inheritdoc/>
    public ValidateOptionsResult Validate(string? name, T options)
    {
        var problems = DeclaredRanges.Problems(options, prefix).ToList();
        return problems.Count == 0
            ? ValidateOptionsResult.Success
            : ValidateOptionsResult.Fail(problems);
    }
}
