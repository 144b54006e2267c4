namespace OrleansMl.Storage.Upgrades;

/// <summary>Gives the text of a stored document today's keys. A text that has them already stays the same.</summary>
internal static class DocumentUpgrade
{
    public static string OfTraining(string text) =>
        YamlEditor.Edit(text, (editor, root) => new EarlierKeys(editor).InTraining(root));

    public static string OfFeatureView(string text) =>
        YamlEditor.Edit(text, (editor, root) => new EarlierKeys(editor).InFeatureView(root));

    public static string OfExpectations(string text) =>
        YamlEditor.Edit(text, (editor, root) => new EarlierKeys(editor).InExpectations(root));

    public static string OfFederatedJob(string text) =>
        YamlEditor.Edit(text, (editor, root) => new EarlierKeys(editor).InFederatedJob(root));

    public static string OfFlow(string text) => YamlEditor.Edit(text, EarlierFlows.Upgrade);

    public static string OfFlowKeys(string text) => YamlEditor.Edit(text, EarlierFlows.RenameKeys);

    public static string OfTask(string kind, string text) =>
        YamlEditor.Edit(text, (editor, root) => new EarlierKeys(editor).InStep(kind, root));

    public static string OfTrialValue(string path, string text) =>
        YamlEditor.Edit(text, (editor, root) => new EarlierKeys(editor).InTrialValue(path, root));
}
