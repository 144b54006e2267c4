namespace OrleansMl.Hosting.Operations;

/// <summary>The configuration or command line is invalid. Each error gives the key and the expected and actual values.</summary>
internal sealed class ConfigurationException(IReadOnlyList<string> errors)
    : InvalidOperationException(string.Join(Environment.NewLine, errors))
{
    public IReadOnlyList<string> Errors { get; } = errors;
}
