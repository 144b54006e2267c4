namespace OrleansMl.Gateway.Security;

/// <summary>How a route identifies its model, for keys restricted to certain models.</summary>
public enum ModelScope
{
    /// <summary>The route involves no model, so restricted keys may use it.</summary>
    None,

    /// <summary>The <c>model</c> route value is checked before the endpoint runs.</summary>
    Route,

    /// <summary>The endpoint finds the model in its body and calls <c>Caller.RequireModel</c> itself.</summary>
    Checked,

    /// <summary>The route may expose any model, so restricted keys are denied.</summary>
    All,
}
