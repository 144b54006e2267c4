namespace OrleansMl.Core.Datasets.Normalization;

/// <summary>
/// Repairs what operating systems and spreadsheets do to names: decomposed accents and non-breaking spaces. Text files' short cells, file
/// names and pseudonyms are stored in this form, so it must not change. Values are compared by <see cref="Updates.Values.ValueText"/>.
/// </summary>
public static class PlainText
{
    private const char FirstCombining = '\u0300';

    public static string Of(ReadOnlySpan<char> value)
    {
        var text = value.ToString();
        if (value.IndexOfAnyInRange('\u00A0', char.MaxValue) < 0)
            return text;

        text = text.Replace('\u00A0', ' ').Replace('\u202F', ' ');
        return value.IndexOfAnyInRange(FirstCombining, char.MaxValue) < 0
            ? text
            : Accents.Join(text);
    }
}
