namespace OrleansMl.Core.Training.Configuration;

/// <summary>Forms of text that several keys have.</summary>
internal static class ConfigTexts
{
    public const string Column = "a column name of 1 to 200 characters";
    public const int ColumnLength = 200;
}
