using System.Globalization;
using Microsoft.AspNetCore.Http;
using OrleansMl.Contracts.Serving.Limits;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;
using OrleansMl.Gateway.Operations;

namespace OrleansMl.Console.Keys;

/// <summary>Turns the form for a new key into the API's request, which is then authorized and validated as usual.</summary>
internal static class KeyForm
{
    private const int MaxDays = 36_500;

    /// <exception cref="RequestException">A field is not of its type.</exception>
    public static ApiKeyRequest Read(IFormCollection form, DateTimeOffset now)
    {
        var text = $"{form["project"]}:{form["role"]}";
        if (!RoleText.TryParse(text, out var project, out var role))
            throw RequestException.Invalid($"Role: expected {RoleText.Expected}, got '{text}'.");

        var models = $"{form["models"]}".Split([',', ' '], StringSplitOptions.RemoveEmptyEntries);
        var limits = new LimitPolicy
        {
            RequestsPerSecond = Count(form, "rate", "Requests per second", 1_000_000),
            RequestsPerDay = Count(form, "quota", "Requests per day", 1_000_000_000_000),
        };
        var isDefault = project == ProjectSnapshot.DefaultName;
        return new ApiKeyRequest
        {
            Name = $"{form["name"]}".Trim(),
            Roles = isDefault ? [role] : [],
            ProjectRoles = isDefault
                ? null
                : new Dictionary<string, IReadOnlyList<AccessRole>> { [project!] = [role] },
            Models = models.Length > 0 ? models : null,
            ExpiresAt = Count(form, "days", "Expires after", MaxDays) is { } days
                ? now.AddDays(days)
                : null,
            Limits = limits == new LimitPolicy() ? null : limits,
            CommandId = form["commandId"],
        };
    }

    private static long? Count(IFormCollection form, string field, string label, long maximum)
    {
        var text = $"{form[field]}".Trim();
        if (text.Length == 0)
            return null;

        return
            long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var count)
            && count >= 1
            && count <= maximum
            ? count
            : throw RequestException.Invalid(
                $"{label}: expected an integer from 1 to {maximum:N0} or an empty field, got '{text}'."
            );
    }
}
