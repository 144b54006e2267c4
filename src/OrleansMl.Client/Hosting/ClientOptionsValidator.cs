using Microsoft.Extensions.Options;
using OrleansMl.Contracts;

namespace OrleansMl.Client.Hosting;

/// <summary>Applies the client's own checks when the host starts.</summary>
internal sealed class ClientOptionsValidator : IValidateOptions<OrleansMlClientOptions>
{
    public ValidateOptionsResult Validate(string? name, OrleansMlClientOptions options)
    {
        try
        {
            options.Validate();
            return ValidateOptionsResult.Success;
        }
        catch (InvalidInputException error)
        {
            return ValidateOptionsResult.Fail($"{nameof(OrleansMlClientOptions)}: {error.Message}");
        }
    }
}
